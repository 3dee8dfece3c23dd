// Does the work of redis-benchmark with etcd's own client, and prints the requests per second.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"math/rand"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/clientv3"
)

// The flags are those of redis-benchmark.
var (
	socket     = flag.String("s", "", "client socket of a local member")
	command    = flag.String("t", "set", "set or get")
	clients    = flag.Int("c", 1, "concurrent clients")
	requests   = flag.Int64("n", 1000, "requests of all clients together")
	valueBytes = flag.Int("d", 100, "bytes in a value")
	keys       = flag.Int("r", 10000, "number of keys")
)

func main() {
	flag.Parse()
	client, err := clientv3.NewFromURL("unix://" + *socket)
	if err != nil {
		log.Fatal(err)
	}
	value := strings.Repeat("x", *valueBytes)
	// The first request connects, so it is not timed.
	request(client, value)

	left := *requests
	started := time.Now()
	var running sync.WaitGroup
	running.Add(*clients)
	for count := 0; count < *clients; count++ {
		go func() {
			defer running.Done()
			for atomic.AddInt64(&left, -1) >= 0 {
				request(client, value)
			}
		}()
	}
	running.Wait()
	fmt.Printf("%.2f requests per second\n", float64(*requests)/time.Since(started).Seconds())
}

// Uses the same keys as redis-benchmark does through a gateway.
func request(client *clientv3.Client, value string) {
	deadline, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	key := fmt.Sprintf("conclave/0/key:%012d", rand.Intn(*keys))
	var err error
	if *command == "set" {
		_, err = client.Put(deadline, key, value)
	} else {
		_, err = client.Get(deadline, key)
	}
	if err != nil {
		log.Fatal(err)
	}
}
