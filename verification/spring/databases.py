"""Runs a Maven command on several databases at once, with each database's URLs as properties.

Usage: databases.py NAME[,NAME...] COMMAND...   The name "mysql" needs the server's path in MYSQLD.
"""

import contextlib
import subprocess
import sys

sys.dont_write_bytecode = True

from mariadb import MariaDb
from mysql import MySql
from ports import reserve_port
from postgres import Postgres

databases = {"postgresql": (Postgres, "orders", "postgres"), "mariadb": (MariaDb, "root", "test"), "mysql": (MySql, "root", "test")}

with contextlib.ExitStack() as cleanup:
    runs = {}
    for name in sys.argv[1].split(","):
        server, user, database = databases[name]
        port = reserve_port(cleanup)
        server(cleanup, port)
        properties = [
            f"-Dholdfast.jdbc=jdbc:{name}://127.0.0.1:{port}/{database}?user={user}",
            f"-Dholdfast.r2dbc=r2dbc:{name}://{user}@127.0.0.1:{port}/{database}",
            f"-Dsurefire.reportNameSuffix={name}",
            f"-DtempDir=surefire-{name}",
        ]
        runs[name] = subprocess.Popen([*sys.argv[2:], *properties])
        cleanup.callback(runs[name].terminate)
    failed = [name for name, run in runs.items() if run.wait()]
    for name in runs:
        print(f"{name}: {'failed' if name in failed else 'passed'}")
sys.exit(1 if failed else 0)
