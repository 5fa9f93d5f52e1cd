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

// timeLonePuts writes 50 values to each of the servers of gm or etcd, one after another, over TLS. It prints the mean
// time of a put in milliseconds, which unlike the median includes the pauses that a CPU quota causes.
func timeLonePuts(system, ca string, servers []string) error {
	const puts = 50
	trust, err := transport.TLSInfo{TrustedCAFile: ca}.ClientConfig()
	if err != nil {
		return err
	}
	var took time.Duration
	for _, server := range servers {
		put := gmPut(&fasthttp.Client{TLSConfig: trust}, server)
		if system == "etcd" {
			client, err := clientv3.New(clientv3.Config{Endpoints: []string{server}, TLS: trust, Logger: zap.NewNop()})
			if err != nil {
				return err
			}
			put = etcdPut(client)
		}
		// the first one opens the connection
		err := put()
		began := time.Now()
		for i := 0; i < puts && err == nil; i++ {
			err = put()
		}
		if err != nil {
			return err
		}
		took += time.Since(began)
	}
	fmt.Println(took.Seconds() * 1e3 / float64(puts*len(servers)))
	return nil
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
