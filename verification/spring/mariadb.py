"""A throwaway MariaDB server on loopback, at its default isolation."""

import os
import shutil
import socket
import subprocess
import tempfile
import time


class MariaDb:
    def __init__(self, cleanup, port):
        server = shutil.which("mariadbd", path=os.environ["PATH"] + ":/usr/sbin")
        assert server, "MariaDB is not installed"
        data = cleanup.enter_context(tempfile.TemporaryDirectory())
        flags = ["--no-defaults", f"--datadir={data}", "--innodb-flush-log-at-trx-commit=0", "--innodb-log-file-size=8M"]
        if os.geteuid() == 0:
            flags.append("--user=root")
        subprocess.run(["mariadb-install-db", *flags], check=True, stdout=subprocess.DEVNULL)
        # Debian's configuration file sets this character set and its case-insensitive collation.
        flags += ["--character-set-server=utf8mb4", "--skip-grant-tables", "--max-connections=200", "--log-warnings=0"]
        flags += ["--bind-address=127.0.0.1", f"--port={port}", f"--socket={data}/socket", f"--log-error={data}/log"]
        serve(cleanup, [server, *flags], port)


def serve(cleanup, command, port):
    process = subprocess.Popen(command, stderr=subprocess.DEVNULL)
    cleanup.callback(process.wait)
    cleanup.callback(process.kill)
    deadline = time.monotonic() + 60
    while True:
        with socket.socket() as probe:
            if probe.connect_ex(("127.0.0.1", port)) == 0:
                return
        assert process.poll() is None and time.monotonic() < deadline, f"{command[0]} did not start"
        time.sleep(0.1)
