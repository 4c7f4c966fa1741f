# Holds a lock through the agent, and renews it in the background. The work must stop when seconds_left()
# returns zero or less. The with statement raises an error if the lock was lost.
import contextlib, http.client, json, os, threading, time, urllib.parse, uuid

def post(path, timeout):
    """Returns the status, the fields, and the deadline on this process's clock."""
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1:4280", timeout=timeout)) as agent:
        start = time.monotonic()
        agent.request("POST", "/v1/" + path)
        response = agent.getresponse()
        fields = json.load(response)
        return response.status, fields, start + fields.get("deadline_ms", 0) / 1000

@contextlib.contextmanager
def lock(name):
    hold, process, done = uuid.uuid4(), os.getpid(), threading.Event()
    failures = contextlib.suppress(OSError, ValueError, http.client.HTTPException)
    grant = answer = {}

    def seconds_left():
        return deadline - time.monotonic()

    def renew():
        nonlocal deadline
        while not done.wait(seconds_left() / 3) and (left := seconds_left()) > 0:
            with failures:
                status, _, renewed = post(f"renew/{hold}", left / 2)
                if status in (200, 410):
                    deadline = renewed

    try:
        status, grant, deadline = post(f"acquire/locks/{urllib.parse.quote(name, safe='')}?id={hold}&wait=30s", 40)
        if status != 200:
            raise RuntimeError(grant["error"])
        threading.Thread(target=renew, daemon=True).start()
        yield grant["token"], seconds_left
        kept = seconds_left() > 0
    finally:
        done.set()
        if os.getpid() == process:  # A forked child must not release its parent's lock.
            with failures:
                _, answer, _ = post(f"release/{hold}?receipt={grant.get('receipt', '')}", 5)
    if not kept or answer.get("released") is False:
        raise RuntimeError(f"the lock {name} was lost during the work")

if __name__ == "__main__":
    with lock("deploy") as (token, seconds_left):
        if seconds_left() > 1:  # Check before each step.
            print("deploying with token", token)
