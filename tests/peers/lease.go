package main

import (
	"context"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
)

// leaseContest is client-go's election, through one API server that stores its Leases in the etcd cluster.
type leaseContest struct{ url, directory string }

// startAPIServer fails with exec.ErrNotFound if kube-apiserver is not in PATH.
func startAPIServer(here *workspace, etcd *etcdCluster) (leaseContest, *process, error) {
	port := freePorts(1)
	l := leaseContest{"https://" + address(port), here.directory}
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		return l, nil, err
	}
	token := rand.Text()
	if err := errors.Join(
		os.WriteFile(l.file("token"), []byte(token), 0o600),
		os.WriteFile(l.file("users"), []byte(token+",peers,peers,system:masters\n"), 0o600),
		os.WriteFile(l.file("accounts.key"), pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(key)}), 0o600),
	); err != nil {
		return l, nil, err
	}
	server, err := here.start(exec.Command("kube-apiserver", "--etcd-servers", etcd.endpoints(),
		"--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none",
		"--secure-port", strconv.Itoa(port), "--cert-dir", l.directory, "--token-auth-file", l.file("users"),
		"--service-account-issuer", l.url, "--service-account-key-file", l.file("accounts.key"),
		"--service-account-signing-key-file", l.file("accounts.key")))
	return l, server, err
}

func (l leaseContest) file(name string) string { return filepath.Join(l.directory, name) }

func (l leaseContest) client() (*coordination.CoordinationV1Client, error) {
	return coordination.NewForConfig(&rest.Config{
		Host: l.url, BearerTokenFile: l.file("token"), Timeout: 5 * time.Second,
		TLSClientConfig: rest.TLSClientConfig{CAFile: l.file("apiserver.crt")},
	})
}

// prepare waits for the API server.
func (l leaseContest) prepare(string) error {
	return retry(func() error {
		client, err := l.client()
		if err == nil {
			_, err = client.Leases(meta.NamespaceDefault).List(context.Background(), meta.ListOptions{})
		}
		return err
	})
}

func (l leaseContest) command(name, id, _ string) *exec.Cmd {
	return exec.Command(os.Args[0], "lease", l.url, l.directory, name, id)
}

func (leaseContest) leadingPrefix(string) string { return "leading" }

// contenders counts those that have seen a leader. They leave files, because a Lease names only its holder.
func (l leaseContest) contenders(name string) (int, error) {
	files, err := filepath.Glob(l.file(name + ".*"))
	return len(files), err
}

// contend is a contender's process. It has the times of Kubernetes' own components, and releases the Lease at SIGTERM.
func (l leaseContest) contend(name, id string) error {
	client, err := l.client()
	if err != nil {
		return err
	}
	running, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	leaderelection.RunOrDie(running, leaderelection.LeaderElectionConfig{
		Lock: &resourcelock.LeaseLock{
			LeaseMeta:  meta.ObjectMeta{Namespace: meta.NamespaceDefault, Name: name},
			Client:     client,
			LockConfig: resourcelock.ResourceLockConfig{Identity: id},
		},
		LeaseDuration: 15 * time.Second, RenewDeadline: 10 * time.Second, RetryPeriod: 2 * time.Second,
		ReleaseOnCancel: true,
		Callbacks: leaderelection.LeaderCallbacks{
			OnNewLeader:      func(string) { _ = os.WriteFile(l.file(name+"."+id), nil, 0o600) },
			OnStartedLeading: func(context.Context) { fmt.Println("leading") },
			OnStoppedLeading: func() {},
		},
	})
	return nil
}
