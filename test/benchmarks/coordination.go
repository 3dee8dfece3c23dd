// Does the work of coordination.ts with etcd's own client, and prints the result.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"sort"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
)

var (
	socket  = flag.String("socket", "", "client socket of a local member")
	work    = flag.String("work", "lock", "lock or watch")
	clients = flag.Int("clients", 1, "contenders or watchers, each with its own connection")
	warmUp  = flag.Duration("warm-up", time.Second, "for how long nothing is measured")
	measure = flag.Duration("measure", time.Second, "for how long it is measured")
)

var background = context.Background()

func main() {
	flag.Parse()
	if *work == "lock" {
		fmt.Println(handOversPerSecond())
	} else {
		fmt.Println(medianEventMs())
	}
}

func handOversPerSecond() float64 {
	var grants int64
	var running sync.WaitGroup
	mutexes := make([]*concurrency.Mutex, *clients)
	for at := range mutexes {
		session, err := concurrency.NewSession(connect(), concurrency.WithTTL(10))
		check(err)
		defer session.Close()
		mutexes[at] = concurrency.NewMutex(session, "lock")
	}
	start := time.Now().Add(*warmUp)
	end := start.Add(*measure)
	for _, mutex := range mutexes {
		running.Add(1)
		go func(mutex *concurrency.Mutex) {
			defer running.Done()
			for time.Now().Before(end) {
				check(mutex.Lock(background))
				if now := time.Now(); now.After(start) && now.Before(end) {
					atomic.AddInt64(&grants, 1)
				}
				check(mutex.Unlock(background))
			}
		}(mutex)
	}
	running.Wait()
	return float64(grants) / measure.Seconds()
}

func medianEventMs() float64 {
	arrivals := make(chan time.Time, *clients)
	for count := 0; count < *clients; count++ {
		answers := connect().Watch(background, "watched", clientv3.WithCreatedNotify())
		<-answers
		go func() {
			for answer := range answers {
				check(answer.Err())
				for range answer.Events {
					arrivals <- time.Now()
				}
			}
		}()
	}
	writer := connect()
	var times []float64
	start := time.Now().Add(*warmUp)
	for len(times) == 0 || time.Since(start) < *measure {
		sent := time.Now()
		_, err := writer.Put(background, "watched", "value")
		check(err)
		last := sent
		for count := 0; count < *clients; count++ {
			if arrival := <-arrivals; arrival.After(last) {
				last = arrival
			}
		}
		if sent.After(start) {
			times = append(times, last.Sub(sent).Seconds()*1000)
		}
	}
	sort.Float64s(times)
	return times[len(times)/2]
}

func connect() *clientv3.Client {
	client, err := clientv3.NewFromURL("unix://" + *socket)
	check(err)
	return client
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
