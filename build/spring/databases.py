"""Runs a Maven command on PostgreSQL and on MariaDB at once, with each database's URLs as properties."""

import contextlib
import subprocess
import sys

sys.dont_write_bytecode = True

from mariadb import MariaDb
from ports import reserve_port
from postgres import Postgres

with contextlib.ExitStack() as cleanup:
    runs = {}
    for name, server, user, database in (("postgresql", Postgres, "orders", "postgres"), ("mariadb", MariaDb, "root", "test")):
        port = reserve_port(cleanup)
        server(cleanup, port)
        properties = [
            f"-Dholdfast.jdbc=jdbc:{name}://127.0.0.1:{port}/{database}?user={user}",
            f"-Dholdfast.r2dbc=r2dbc:{name}://{user}@127.0.0.1:{port}/{database}",
            f"-Dsurefire.reportNameSuffix={name}",
            f"-DtempDir=surefire-{name}",
        ]
        runs[name] = subprocess.Popen([*sys.argv[1:], *properties])
        cleanup.callback(runs[name].terminate)
    failed = [name for name, run in runs.items() if run.wait()]
    for name in runs:
        print(f"{name}: {'failed' if name in failed else 'passed'}")
sys.exit(1 if failed else 0)
