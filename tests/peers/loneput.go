package main

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"github.com/valyala/fasthttp"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

// timeLonePuts writes one value at a time over TLS, to each of the servers of gm or etcd in turn. It prints the time of a
// put in milliseconds: for the first 150 puts, and for 600 after 20 s of writing. Both are means, which unlike medians
// include the pauses that a CPU quota causes. The first line appears just before those 600 puts.
func timeLonePuts(system, ca string, servers []string) error {
	trust, err := transport.TLSInfo{TrustedCAFile: ca}.ClientConfig()
	if err != nil {
		return err
	}
	var writers []func() error
	for _, server := range servers {
		put := gmPut(&fasthttp.Client{TLSConfig: trust}, server)
		if system == "etcd" {
			client, err := clientv3.New(clientv3.Config{Endpoints: []string{server}, TLS: trust, Logger: zap.NewNop()})
			if err != nil {
				return err
			}
			put = etcdPut(client)
		}
		writers = append(writers, put)
	}
	meanMillis := func(puts int) float64 {
		began := time.Now()
		for i := 0; i < puts && err == nil; i++ {
			err = writers[i%len(writers)]()
		}
		return time.Since(began).Seconds() * 1e3 / float64(puts)
	}
	began := time.Now()
	meanMillis(len(writers)) // opens the connections
	first := meanMillis(150)
	for err == nil && time.Since(began) < 20*time.Second {
		meanMillis(len(writers))
	}
	fmt.Println(first)
	later := meanMillis(600)
	if err == nil {
		fmt.Println(later)
	}
	return err
}

func gmPut(client *fasthttp.Client, server string) func() error {
	return func() error {
		var request fasthttp.Request
		var response fasthttp.Response
		request.SetRequestURI(server + "/v1/namespaces/default/kv/lone")
		request.Header.SetMethod(fasthttp.MethodPut)
		request.Header.Set("Authorization", "Bearer x.writer.x")
		request.Header.SetContentType("application/octet-stream")
		request.SetBody(value)
		err := client.DoTimeout(&request, &response, limit)
		if err == nil && response.StatusCode() >= 300 {
			return fmt.Errorf("%s answered %s", server, bytes.TrimSpace(response.Body()))
		}
		return err
	}
}

func etcdPut(client *clientv3.Client) func() error {
	return func() error {
		ctx, cancel := context.WithTimeout(context.Background(), limit)
		defer cancel()
		_, err := client.Put(ctx, "lone", string(value))
		return err
	}
}
