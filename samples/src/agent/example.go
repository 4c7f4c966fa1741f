// Holds a lock through the agent. The callback must stop when its Context is cancelled.
// withLock returns an error if the lock was lost.
package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http"
	"net/url"
	"time"
)

type reply struct {
	Token, Receipt, Error string
	Released              bool
	Millis                time.Duration `json:"deadline_ms"`
	status                int
	deadline              time.Time
}

func post(path string, timeout time.Duration) (r reply, err error) {
	start, agent := time.Now(), http.Client{Timeout: timeout}
	response, err := agent.Post("http://127.0.0.1:4280/v1/"+path, "", nil)
	if err != nil {
		return r, err
	}
	defer response.Body.Close()
	err = json.NewDecoder(response.Body).Decode(&r)
	r.status, r.deadline = response.StatusCode, start.Add(r.Millis*time.Millisecond)
	return r, err
}

func withLock(name string, work func(ctx context.Context, token string) error) (err error) {
	random := make([]byte, 16)
	rand.Read(random)
	id := fmt.Sprintf("%x", random)
	lost := fmt.Errorf("the lock %s was lost during the work", name)
	var grant reply
	defer func() {
		r, _ := post("release/"+id+"?receipt="+grant.Receipt, 5*time.Second)
		if err == nil && r.status == http.StatusOK && !r.Released {
			err = lost
		}
	}()
	grant, err = post("acquire/locks/"+url.PathEscape(name)+"?wait=30s&id="+id, 40*time.Second)
	if err != nil {
		return err
	}
	if grant.status != http.StatusOK {
		return errors.New(grant.Error)
	}
	if time.Until(grant.deadline) <= 0 { // The process was paused while it waited.
		return lost
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	deadline := grant.deadline
	timer := time.AfterFunc(time.Until(deadline), cancel)
	go func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(time.Until(deadline) / 3):
			}
			r, err := post("renew/"+id, time.Until(deadline)/2)
			if err == nil && (r.status == http.StatusOK || r.status == http.StatusGone) {
				deadline = r.deadline
				timer.Reset(time.Until(deadline))
			}
		}
	}()
	if err = work(ctx, grant.Token); err == nil && ctx.Err() != nil {
		return lost
	}
	return err
}

func main() {
	err := withLock("deploy", func(ctx context.Context, token string) error {
		fmt.Println("deploying with token", token)
		return ctx.Err()
	})
	if err != nil {
		log.Fatal(err)
	}
}
