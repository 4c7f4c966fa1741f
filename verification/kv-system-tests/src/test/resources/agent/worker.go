// Uses the lock of samples/src/agent. With a counter's address it increments that; without, it holds on.
package main

import (
	"context"
	"fmt"
	"log"
	"net/http"
	"os"
	"time"
)

func call(ctx context.Context, path string) (value int, err error) {
	request, err := http.NewRequestWithContext(ctx, "POST", "http://"+os.Args[1]+path, nil)
	if err != nil {
		return 0, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return 0, fmt.Errorf("the counter replied with %d", response.StatusCode)
	}
	_, err = fmt.Fscan(response.Body, &value)
	return value, err
}

func increment(ctx context.Context, token string) error {
	value, err := call(ctx, "/read/go/"+token)
	if err == nil {
		_, err = call(ctx, fmt.Sprintf("/write/go/%s/%d", token, value+1))
	}
	return err
}

func hold(ctx context.Context, _ string) error {
	fmt.Println("held")
	<-ctx.Done()
	fmt.Println("stopped")
	return nil
}

func main() {
	if len(os.Args) == 1 {
		if err := withLock("go", hold); err != nil {
			log.Fatal(err)
		}
		return
	}
	for end := time.Now().Add(5 * time.Minute); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		if err := withLock("counter", increment); err != nil {
			log.Print(err)
		}
	}
}
