"""Uses the lock of samples/src/agent/example.py. With a counter's address it increments that; without, it holds on."""
import http.client, multiprocessing, sys, time

from example import lock


def call(counter, path):
    connection = http.client.HTTPConnection(counter, timeout=30)
    connection.request("POST", path)
    response = connection.getresponse()
    if response.status != 200:
        raise RuntimeError(f"the counter replied with {response.status}")
    return response.read().decode()


def increment(counter):
    with lock("counter") as (token, seconds_left):
        # The pool's process inherits everything that this one has open, and can outlive it.
        with multiprocessing.get_context("fork").Pool(1) as pool:
            value = pool.apply(int, [call(counter, f"/read/python/{token}")])
        if seconds_left() > 1:
            call(counter, f"/write/python/{token}/{value + 1}")


def hold():
    with lock("python") as (_, seconds_left):
        print("held", flush=True)
        while seconds_left() > 0:
            time.sleep(0.01)
        print("stopped", flush=True)


if len(sys.argv) == 1:
    hold()
else:
    end = time.monotonic() + 300
    while time.monotonic() < end:
        try:
            increment(sys.argv[1])
        except (OSError, RuntimeError, ValueError, http.client.HTTPException) as error:
            print(error, file=sys.stderr)
        time.sleep(0.05)
