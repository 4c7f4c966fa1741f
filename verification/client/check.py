"""Uses holdfast-client from projects outside the checkout: alone against a secured cluster, and beside an embedded server.

Usage, from the root of a built checkout: check.py VERSION REPOSITORY_URL [MAVEN_OPTION...]
"""

import os
import random
import re
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack
from pathlib import Path

VERSION, REPOSITORY, *MAVEN_OPTIONS = sys.argv[1:]
SOURCES = Path(__file__).resolve().parent
JAVA = ["java", "-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]
HOLDFAST = [*JAVA, "-cp", f"kv-cli/target/kv-cli-{VERSION}.jar:kv-cli/target/lib/*", "io.holdfast.cli.Holdfast"]
CLIENT = ("holdfast-client", "compile")
SERVERS = [(artifact, scope) for artifact in ("kv-node", "kv-junit") for scope in ("compile", "test")]
PROJECTS = [(CLIENT,), *((CLIENT, server) for server in SERVERS), *((server, CLIENT) for server in SERVERS)]
# Maven prefers the nearest version, so a library that moves up displaces an application's own, even from test scope.
DEPTHS = {
    "kv-node-test_holdfast-client-compile": {"netty-codec-http": 3, "netty-handler": 3, "protobuf-java": 3},
    "kv-junit-test_holdfast-client-compile": {"netty-codec-http": 4, "netty-handler": 4, "protobuf-java": 4},
    "holdfast-client-compile_kv-junit-test": {"netty-codec-http": 4, "netty-handler": 4, "protobuf-java": 4},
}
PLUGIN = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0"
os.environ.setdefault("MAVEN_OPTS", " ".join(JAVA[1:]))


def run(*command):
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=300)
    if done.returncode:
        sys.exit(f"client: failed: {' '.join(map(str, command))}\n{done.stdout}")


def write_pom(folder, body):
    folder.mkdir()
    (folder / "pom.xml").write_text(
        f"<project><modelVersion>4.0.0</modelVersion><groupId>example</groupId><artifactId>{folder.name}</artifactId><version>1</version>"
        f"<repositories><repository><id>holdfast-release</id><url>{REPOSITORY}</url></repository></repositories>{body}</project>"
    )


def resolve(root):
    """Returns the jars of each project at run time, and in tests."""
    names = {project: "_".join(map("-".join, project)) for project in PROJECTS}
    modules = "".join(f"<module>{name}</module>" for name in names.values())
    write_pom(root, f"<packaging>pom</packaging><modules>{modules}</modules>")
    for project, name in names.items():
        dependencies = "".join(
            f"<dependency><groupId>io.holdfast</groupId><artifactId>{artifact}</artifactId>"
            f"<version>{VERSION}</version><scope>{scope}</scope></dependency>"
            for artifact, scope in project
        )
        write_pom(root / name, f"<dependencies>{dependencies}</dependencies>")
    for scope in ("runtime", "test"):
        run("mvn", "-q", "-B", "-ntp", "-f", root, *MAVEN_OPTIONS, f"-DincludeScope={scope}", f"-Dmdep.outputFile={scope}",
            f"{PLUGIN}:build-classpath", "-DoutputFile=tree", f"{PLUGIN}:tree")
        yield {project: frozenset((root / name / scope).read_text().split(":")) for project, name in names.items()}


def check_depths(root):
    for project, expected in DEPTHS.items():
        tree = (root / project / "tree").read_text()
        found = {name: len(indent) // 3 for indent, name in re.findall(r"(?m)^(\W*)[\w.]+:([\w-]+):", tree) if name in expected}
        if found != expected:
            sys.exit(f"client: the libraries of {project} have moved from the depths {expected} to {found}")


def start_cluster(files, cleanup):
    logs = [files / f"n{number}.log" for number in (1, 2, 3)]
    for log in logs:
        command = [*HOLDFAST, "server", "--new-cluster", "--config", files / log.stem / "holdfast.conf"]
        server = subprocess.Popen(command, stdout=cleanup.enter_context(log.open("w")), stderr=subprocess.STDOUT)
        cleanup.enter_context(server)
        cleanup.callback(server.kill)
    deadline = time.monotonic() + 120
    while not all("listening on" in log.read_text() for log in logs):
        if time.monotonic() > deadline:
            sys.exit("client: the cluster did not start:\n" + "".join(log.read_text() for log in logs))
        time.sleep(0.2)


def check_client(jars, files, classes):
    path = ":".join(jars)
    run("javac", *(f"-J{option}" for option in JAVA[1:]), "-p", path, "-d", classes, SOURCES / "module-info.java", SOURCES / "Client.java")
    urls = re.search("HOLDFAST_URL=(.*)", (files / "app.env").read_text())[1]
    with ExitStack() as cleanup:
        start_cluster(files, cleanup)
        run(*JAVA, "-cp", f"{path}:{classes}", "example.Client", files, urls)
        run(*JAVA, "-p", f"{path}:{classes}", "-m", "example/example.Client", files, urls)


def main(scratch):
    runtime, test = resolve(scratch / "projects")
    check_depths(scratch / "projects")
    alone = runtime[PROJECTS[0]]
    if server := [jar for jar in alone if re.search("/(kv-server|kv-raft|netty|spring-security-crypto)/", jar)]:
        sys.exit(f"client: holdfast-client brings parts of the server: {server}")
    for project in PROJECTS:
        changed = runtime[project] ^ alone
        if any(scope == "test" for _, scope in project) and changed:
            sys.exit(f"client: test scope changes production in {project}: {sorted(changed)}")

    # On a loopback address of its own, the default ports are free.
    host = "127." + ".".join(str(random.randint(1, 254)) for _ in range(3))
    files = scratch / "cluster"
    run(*HOLDFAST, "cluster", "init", "--dir", files, host, host, host)
    for config in files.glob("n*/holdfast.conf"):
        config.write_text(re.sub("(?m)^http:.*", "", config.read_text()))
    check_client(alone, files, scratch / "classes")

    password_hash = re.search(r'user: admin, password: "(\$2.*?)"', (files / "n1/users.conf").read_text())[1]
    # Beside module-info.java, the source launcher would compile the program as that module.
    for jars in {runtime[project] if all(scope == "compile" for _, scope in project) else test[project] for project in PROJECTS[1:]}:
        run(*JAVA, "-cp", ":".join(jars), SOURCES / "embedded/Embedded.java", files, host, password_hash)
    print(f"holdfast-client works, with {len(alone)} jars of {sum(map(os.path.getsize, alone)) / 1e6:.1f} MB")


with tempfile.TemporaryDirectory() as directory:
    main(Path(directory))
