"""A throwaway PostgreSQL server on loopback."""

import contextlib
import glob
import os
import shutil
import signal
import subprocess
import tempfile
import time


class Postgres:
    def __init__(self, cleanup, port):
        found = sorted(glob.glob("/usr/lib/postgresql/*/bin/initdb")) or [shutil.which("initdb")]
        assert found[-1], "PostgreSQL is not installed"
        self.bin = os.path.dirname(found[-1])
        self.port = str(port)
        self.url = f"jdbc:postgresql://127.0.0.1:{port}/postgres?user=orders"
        data = cleanup.enter_context(tempfile.TemporaryDirectory())
        options = {"cwd": data, "stdout": subprocess.DEVNULL}
        if os.geteuid() == 0:  # PostgreSQL refuses to run as root.
            shutil.chown(data, "nobody")
            options["user"] = "nobody"
        subprocess.run([f"{self.bin}/initdb", "-D", data, "-U", "orders", "-A", "trust", "--no-sync", "--no-locale"], check=True, **options)
        flags = ["-D", data, "-h", "127.0.0.1", "-p", self.port, "-k", "", "-F", "-N", "200", "--log-min-messages=fatal"]
        server = subprocess.Popen([f"{self.bin}/postgres", *flags], **options)
        cleanup.callback(server.wait)
        cleanup.callback(server.send_signal, signal.SIGINT)
        deadline = time.monotonic() + 60
        while subprocess.run([f"{self.bin}/pg_isready", "-q", "-h", "127.0.0.1", "-p", self.port, "-U", "orders", "-d", "postgres"]).returncode:
            assert server.poll() is None and time.monotonic() < deadline, "PostgreSQL did not start"
            time.sleep(0.1)

    def psql(self):
        return [f"{self.bin}/psql", "-XAtq", "-h", "127.0.0.1", "-p", self.port, "-U", "orders", "-d", "postgres"]

    def sql(self, statement):
        return subprocess.check_output([*self.psql(), "-c", statement], text=True).strip()

    @contextlib.contextmanager
    def read_only(self, table):
        """Makes writes to a table wait until the block ends."""
        with subprocess.Popen([*self.psql(), "-v", "ON_ERROR_STOP=1"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as session:
            print(f"BEGIN; LOCK TABLE {table} IN SHARE MODE; SELECT 'locked';", file=session.stdin, flush=True)
            assert session.stdout.readline().strip() == "locked", f"could not lock {table}"
            yield
