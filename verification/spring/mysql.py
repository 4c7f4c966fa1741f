"""A throwaway MySQL Server on loopback. MYSQLD names its program."""

import os
import subprocess
import tempfile

from mariadb import serve


class MySql:
    def __init__(self, cleanup, port):
        home = cleanup.enter_context(tempfile.TemporaryDirectory())
        command = [os.environ["MYSQLD"], "--no-defaults", f"--datadir={home}/data", f"--log-error={home}/log"]
        command += ["--innodb-flush-log-at-trx-commit=0", "--skip-log-bin", "--mysqlx=OFF"]
        if os.geteuid() == 0:
            command.append("--user=root")
        with open(f"{home}/init.sql", "w") as init:
            init.write("CREATE DATABASE test;\n")
        subprocess.run([*command, "--initialize-insecure", f"--init-file={init.name}"], check=True)
        command += ["--bind-address=127.0.0.1", f"--port={port}", f"--socket={home}/socket", "--max-connections=200"]
        serve(cleanup, command, port)
