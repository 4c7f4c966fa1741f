"""Runs three order services on a three-node cluster and PostgreSQL, through pauses, evictions and crashes.

Usage: failover.py CLIENT_JAR EMBEDDED_JAR EMBEDDED_NODES, from the repository's root; see .ci/spring.
"""

import contextlib
import io
import json
import os
import re
import signal
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.request
import zipfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.dont_write_bytecode = True
from ports import reserve_port
from postgres import Postgres

HOME = os.environ.get("JAVA_HOME")
JAVA = [f"{HOME}/bin/java" if HOME else "java", "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"]
HOLDFAST = ["-cp", "kv-cli/target/classes:kv-cli/target/lib/*", "io.holdfast.cli.Holdfast"]
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))
TIMEOUT_SECONDS = 120
LEASE_SECONDS = 5
LOSS = r"HeldLock.*lock 'order:1' with token \S+ was lost"
SCHEMA = ["samples/order-service/src/main/resources/schema.sql",
          "integrations/holdfast-spring-boot-starter/src/main/resources/io/holdfast/spring/fence.sql"]


class Process:
    def __init__(self, log, arguments):
        self.log = log
        self.arguments = arguments
        self.launch()

    def launch(self):
        with self.log.open("a") as output:
            self.child = subprocess.Popen(JAVA + self.arguments, stdout=output, stderr=subprocess.STDOUT)

    def printed(self, pattern):
        return re.findall(pattern, self.log.read_text())

    def started(self):
        assert self.child.poll() is None, f"{self.log.stem} has exited"
        return self.printed("Started OrderService")

    def call(self, path, method="GET"):
        port = self.printed(r"Tomcat started on port (\d+)")[-1]
        request = urllib.request.Request(f"http://127.0.0.1:{port}{path}", method=method)
        try:
            return json.load(HTTP.open(request, timeout=TIMEOUT_SECONDS))
        except urllib.error.HTTPError as reply:
            return json.load(reply)

    def health(self, part):
        return self.call(f"/actuator/health/{part}")["status"]

    def add_item(self, millis=20):
        """Returns the new number of items, or None if the request failed."""
        return self.call(f"/orders/1/items?workMillis={millis}", "POST").get("items")

    def kill(self):
        self.child.kill()
        self.child.wait()


def until(what, condition):
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while not condition():
        assert time.monotonic() < deadline, f"timed out waiting for {what}"
        time.sleep(0.1)


def libraries(jar):
    """Returns the names of a fat jar's libraries, after checking that no two have the same class."""
    owners = {}
    with zipfile.ZipFile(jar) as fat:
        for library in (name for name in fat.namelist() if name.endswith(".jar")):
            for name in zipfile.ZipFile(io.BytesIO(fat.read(library))).namelist():
                if name.endswith(".class") and not name.endswith("-info.class"):
                    assert owners.setdefault(name, library) == library, f"{name} is in {library} and {owners[name]}"
    return " ".join(set(owners.values()))


def start(directory, cleanup, client_jar, embedded_jar, embedded):
    """Starts everything at once, so instances may be up before their cluster is."""

    def launch(name, arguments):
        process = Process(directory / f"{name}.log", arguments)
        cleanup.callback(process.kill)
        return process

    ports = [reserve_port(cleanup) for _ in range(3)]
    peers = [f"n{i}=127.0.0.1:{reserve_port(cleanup)}" for i in range(3)]
    url = ",".join(f"nats://127.0.0.1:{port}" for port in ports)
    database = Postgres(cleanup, reserve_port(cleanup))
    for file in SCHEMA:
        database.sql(Path(file).read_text())
    database.sql("INSERT INTO tenant SELECT 't' || i FROM generate_series(0, 5) i")
    common = ["--server.port=0", f"--holdfast.lease-ttl={LEASE_SECONDS}s", f"--server.tomcat.basedir={directory}",
              f"--spring.datasource.url={database.url}"]
    instances, nodes = [], []
    for i, port in enumerate(ports):
        if i < embedded:
            settings = [f"data-dir={directory}/n{i}", f"node=n{i}", f"port={port}", "new-cluster=true"]
            settings += [f"cluster.{peer}" for peer in peers]
            nodes.append(launch(f"instance{i}", ["-jar", embedded_jar, *common, *(f"--holdfast.embedded.{s}" for s in settings)]))
            instances.append(nodes[-1])
        else:
            flags = [f"--data={directory}/n{i}", f"--node=n{i}", f"--port={port}", "--new-cluster", "--cluster", ",".join(peers)]
            nodes.append(launch(f"server{i}", [*HOLDFAST, "server", *flags]))
            instances.append(launch(f"instance{i}", ["-jar", client_jar, *common, f"--holdfast.url={url}"]))
    return instances, nodes, url, database


def exercise(instances, nodes, url, database, pool):
    def holdfast(*arguments):
        return subprocess.check_output([*JAVA, *HOLDFAST, *arguments, "--url", url], text=True, timeout=TIMEOUT_SECONDS)

    def await_health(among):
        until("health", lambda: all(each.health("holdfast") == "UP" for each in among))

    def change_discount(value, among, *others):
        holdfast("config", "set", "order-settings", f"orders.discount={value}", *others)
        until("the new discount", lambda: all(each.call("/discount") == value for each in among))

    def ticks():
        return [tick for each in instances for tick in each.printed(r"invoicing (\S+Z)")]

    def relay(ids, tenants):
        """Fills the outbox, and checks that each of its messages is sent once."""
        database.sql("INSERT INTO outbox VALUES " + ", ".join(f"({i}, 't{i % tenants}')" for i in ids))
        until("the outbox", lambda: int(database.sql("SELECT COUNT(*) FROM outbox")) == 0)
        sent = [int(i) for each in instances for i in each.printed(r"sending message (\d+)")]
        assert sorted(i for i in sent if i in ids) == list(ids), f"sent {sorted(sent)}"

    def terms(instance):
        return set(instance.printed(r"expiring carts in term (\S+)\n"))

    def leader():
        return max(instances, key=lambda each: max(terms(each), default=""))

    add_bucket = [*JAVA, *HOLDFAST, "kv", "add", "order-settings", "--history", "20", "--url", url]
    until("the nodes", lambda: all(each.started() or each.printed("Ready after") for each in nodes))
    if not set(nodes) & set(instances):  # An embedded node creates the bucket itself.
        until("the bucket", lambda: subprocess.run(add_bucket, capture_output=True).returncode == 0)
    until("start-up", lambda: all([each.started() for each in instances]))
    await_health(instances)
    receipts = list(pool.map(Process.add_item, instances * 10))
    change_discount(5, instances, "limits.max=20")
    until("scheduled work", lambda: ticks() and terms(leader()))
    relay(range(60), 6)
    database.sql("INSERT INTO tenant VALUES ('t6')")
    assert any(name.startswith("holdfast.lock") for name in instances[0].call("/actuator/metrics")["names"])

    # Each holder has read the row when it loses the lock, and must not commit.
    holder, others = instances[-1], instances[:-1]
    paused = pool.submit(holder.add_item, 3000)
    until("the hold to pause", lambda: holder.printed("for 3000 ms"))
    holder.child.send_signal(signal.SIGSTOP)
    waiting = pool.map(Process.add_item, others * 2)
    time.sleep(LEASE_SECONDS + 1)
    holder.child.send_signal(signal.SIGCONT)
    receipts += waiting
    assert paused.result() is None, "a holder committed after its lease had ended"
    await_health(instances)
    # The holder cannot write its row until it knows of the eviction, however long the command takes to start.
    with database.read_only("cart"):
        losses = len(holder.printed(LOSS))
        evicted = pool.submit(holder.add_item, 21)
        until("the hold to evict", lambda: holder.printed("for 21 ms"))
        assert holder.call("/actuator/holdfast")["holds"][0]["name"] == "order:1"
        holdfast("lock", "evict", "order:1")
        until("the loss", lambda: len(holder.printed(LOSS)) > losses)
    receipts += pool.map(Process.add_item, others * 2)
    assert evicted.result() is None, "an evicted holder committed"

    holdfast("config", "set", "order-settings", "limits.max=500")
    until("the rejections", lambda: holdfast("config", "status", "order-settings").count("'limits.max' must be") == 3)
    assert [each.call("/limit") for each in instances] == [20] * 3, "an invalid setting reached a bean"
    if holder not in nodes:
        holder.child.terminate()
        holder.child.wait(TIMEOUT_SECONDS)
        holder.launch()
        until("a restart with the invalid setting", lambda: len(holder.started()) == 2)
        assert holder.call("/limit") == 20 and holder.call("/discount") == 5
    holdfast("config", "set", "order-settings", "limits.max=50")
    until("the corrected setting", lambda: all(each.call("/limit") == 50 for each in instances))

    # The victims are the leading instance, while it holds the lock, and the Raft leader or its own node.
    victim = leader()
    members = json.loads(holdfast("cluster", "status", "--json"))["nodes"]
    raft_leader = next((nodes[int(each["name"][1:])] for each in members if each["role"] == "leader"), nodes[-1])
    node = victim if victim in nodes else raft_leader if raft_leader not in instances else nodes[-1]
    survivors = [each for each in instances if each is not victim]
    pool.submit(victim.add_item, 100_000)
    until("the victim's hold", lambda: victim.printed("for 100000 ms"))
    waiting = pool.map(Process.add_item, survivors * 10)
    victim.kill()
    node.kill()
    before = len(ticks())

    receipts += waiting
    counts = sorted(items for items in receipts if items is not None)
    row = int(database.sql("SELECT items FROM cart"))
    assert counts == list(range(1, row + 1)), f"the row has {row} items, but the receipts are {counts}"
    assert row >= 50, f"only {row} of {len(receipts)} requests succeeded"
    change_discount(7, survivors)
    until("scheduled work on a survivor", lambda: len(ticks()) >= before + 2 and leader() is not victim)
    await_health(survivors)
    relay(range(60, 130), 7)
    assert len(ticks()) == len(set(ticks())), f"a tick ran twice: {sorted(ticks())}"
    all_terms = [term for each in instances for term in terms(each)]
    assert len(all_terms) == len(set(all_terms)), "two instances worked in one term"

    second = next(each for each in reversed(nodes) if each is not node)
    second.kill()
    last = next(each for each in survivors if each is not second)
    until("health to show the lost quorum", lambda: last.health("holdfast") == "DOWN")
    assert last.health("liveness") == "UP"
    print(f"killed {victim.log.stem} and the node in {node.log.stem}: the row is {row} after {len(counts)} successful requests,"
          f" {len(ticks())} ticks once each, {len(all_terms)} terms, 2 config changes followed, 130 messages sent once each")


def main(client_jar, embedded_jar, embedded):
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    assert not re.search("netty|jraft", libraries(client_jar)), "a client must not get Netty or JRaft"
    assert len(set(re.findall(r"netty\S*?-(4\.\d+\.\d+)", libraries(embedded_jar)))) == 1, "mixed Netty versions"
    with tempfile.TemporaryDirectory() as directory, ThreadPoolExecutor(6) as pool, contextlib.ExitStack() as cleanup:
        try:
            exercise(*start(Path(directory), cleanup, client_jar, embedded_jar, int(embedded)), pool)
        except BaseException:
            for log in sorted(Path(directory).glob("*.log")):
                print(f"--- {log.name}\n{log.read_text()}", file=sys.stderr)
            raise


if __name__ == "__main__":
    main(*sys.argv[1:])
