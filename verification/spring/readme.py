"""Builds the Spring Boot example from the text of the README, and checks that its lock excludes a second instance.

Usage: readme.py BOOT_VERSION DIRECTORY MAVEN_COMMAND..., from the repository's root; see .ci/spring.
"""

import contextlib
import re
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.dont_write_bytecode = True
from failover import HOLDFAST, HTTP, TIMEOUT_SECONDS, Process, until
from ports import reserve_port

# What Spring Initializr generates for a web project.
POM = """<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-parent</artifactId><version>{boot}</version><relativePath/>
  </parent>
  <groupId>com.example</groupId><artifactId>demo</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-web</artifactId></dependency>
    {dependency}
  </dependencies>
  <build><plugins><plugin><groupId>org.springframework.boot</groupId><artifactId>spring-boot-maven-plugin</artifactId></plugin></plugins></build>
</project>
"""
APPLICATION = """package com.example.demo;

@org.springframework.boot.autoconfigure.SpringBootApplication
public class DemoApplication {
  public static void main(String[] args) {
    org.springframework.boot.SpringApplication.run(DemoApplication.class, args);
  }
}
"""


def build(boot, project, maven):
    section = Path("README.md").read_text().split("### With Spring Boot")[1].split("\n### ")[0]
    blocks = dict(re.findall(r"^```(\w+)\n(.*?)^```$", section, re.M | re.S))
    files = {
        "pom.xml": POM.format(boot=boot, dependency=blocks["xml"]),
        "src/main/resources/application.properties": blocks["properties"],
        "src/main/java/com/example/demo/DemoApplication.java": APPLICATION,
        re.match(r"// file: (\S+)", blocks["java"])[1]: blocks["java"],
    }
    for name, text in files.items():
        (project / name).parent.mkdir(parents=True, exist_ok=True)
        (project / name).write_text(text)
    subprocess.run([*maven, "-f", project, "-Dmaven.test.skip=true", "package"], check=True)
    return re.search(r"curl -X POST localhost:8080(/\S*\w)", section)[1]


def main(boot, project, maven):
    path = build(boot, project, maven)
    with contextlib.ExitStack() as cleanup:

        def launch(name, arguments):
            process = Process(project / f"{name}.log", arguments)
            cleanup.callback(process.kill)
            return process

        def post(instance):
            port = instance.printed(r"Tomcat started on port (\d+)")[0]
            return HTTP.open(f"http://127.0.0.1:{port}{path}", data=b"", timeout=TIMEOUT_SECONDS).read().decode()

        port = reserve_port(cleanup)
        server = launch("server", [*HOLDFAST, "server", f"--data={project}/data", f"--port={port}"])
        flags = ["--server.port=0", f"--server.tomcat.basedir={project}", f"--holdfast.url=nats://127.0.0.1:{port}"]
        instances = [launch(f"instance{i}", ["-jar", f"{project}/target/demo-1.jar", *flags]) for i in range(2)]
        until("the server", lambda: server.printed("listening on"))
        until("the instances", lambda: all(each.printed("Started DemoApplication") for each in instances))
        replies = list(map(post, instances))
        began = time.monotonic()
        with ThreadPoolExecutor() as pool:
            replies += pool.map(post, instances)
        assert replies == ["paid order 42"] * 4, replies
        assert time.monotonic() - began >= 2, "two payments of one second each overlapped"


if __name__ == "__main__":
    main(sys.argv[1], Path(sys.argv[2]), sys.argv[3:])
