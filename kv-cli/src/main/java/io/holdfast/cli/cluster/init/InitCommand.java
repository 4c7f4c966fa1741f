package io.holdfast.cli.cluster.init;

import static io.holdfast.cli.cluster.init.ClusterFiles.quoted;

import io.holdfast.cli.support.DirectoryConverter;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.kv.InvalidArgumentException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Writes everything that a cluster with TLS and users needs. */
@Command(
    name = "init",
    description = {
      "Write the certificates, users and configuration files of a secured cluster.",
      "Prints how to start each node and how to connect. Never replaces a file."
    },
    footer = "%nExample: holdfast cluster init --dir secure --app orders kv1 kv2 kv3")
public final class InitCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Option(
      names = "--dir",
      required = true,
      paramLabel = "DIR",
      converter = DirectoryConverter.class,
      description = "A new or empty directory.")
  private Path directory;

  @Option(
      names = "--app",
      paramLabel = "NAME",
      description = "Name of the application's user (default: app).")
  private String application = "app";

  @Option(
      names = "--kubernetes",
      paramLabel = "NAMESPACE",
      description = "Write the secret for deploy/kubernetes instead of node files.")
  private @Nullable String namespace;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Parameters(
      arity = "0..*",
      split = ",",
      paramLabel = "HOST[:PORT]",
      description =
          "Client address of each node (default: three nodes on 127.0.0.1, from port 4222). Peers"
              + " use PORT+2000, and the console PORT+4000 on loopback.")
  private List<String> hosts = List.of();

  @Override
  public Integer call() throws IOException, GeneralSecurityException {
    check();
    var files = new ClusterFiles(directory, application, Instant.now());
    String url;
    List<String> start;
    if (namespace == null) {
      var nodes = NodeAddress.parse(hosts.isEmpty() ? Collections.nCopies(3, "127.0.0.1") : hosts);
      url = files.addNodes(nodes);
      start = nodes.stream().map(this::startCommand).toList();
    } else {
      url = files.addKubernetesSecret(namespace);
      String kubectl = "kubectl -n " + namespace;
      start =
          List.of(
              kubectl + " create secret generic holdfast --from-file=" + path("server"),
              // Scripts run the commands in the JSON, perhaps on fewer than three hosts.
              kubectl + " apply -k deploy/kubernetes" + (json ? "" : "-ha"));
    }
    files.addLogins(ClusterFiles.withPods(url));
    files.write();
    print(files, url, start);
    return ExitCode.DONE;
  }

  private void check() {
    Account.checkApplication("--app", application);
    if (namespace != null && !namespace.matches("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?")) {
      throw new InvalidArgumentException(
          "--kubernetes '%s' is not a namespace: use lowercase letters, digits and '-'"
              .formatted(namespace));
    }
    if (namespace != null && !hosts.isEmpty()) {
      throw new InvalidArgumentException("--kubernetes determines the hosts: do not list any");
    }
  }

  private String startCommand(NodeAddress node) {
    return "holdfast server --new-cluster --config " + path(node.name() + "/holdfast.conf");
  }

  private String path(String file) {
    return quoted(directory.resolve(file));
  }

  private void print(ClusterFiles files, String url, List<String> start) {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(
          Json.line(
              Fields.of("directory", directory.toString()).and("url", url).and("start", start)));
      return;
    }
    out.printf(
        "Wrote %s. The node certificates expire in %s days; keep it for 'holdfast cluster renew'.%n%n",
        directory, CertificateAuthority.NODE_VALIDITY.toDays());
    out.println(
        namespace == null
            ? "Copy each node's directory to its host, and start it there:"
            : "Start the cluster. With fewer than three hosts, apply deploy/kubernetes instead:");
    start.forEach(command -> out.println("  " + command));
    out.printf(
        "%nLog in as %s, or with admin.env as the administrator, and take a lock:%n", application);
    String login = ". " + path(application + ".env");
    String lock = "holdfast lock example -- echo held";
    String commands =
        namespace == null
            ? login + "\n" + lock
            : DirectoryCommand.forwarded("kubectl -n " + namespace, login + " && " + lock);
    commands.lines().forEach(line -> out.println("  " + line));
    out.printf(
        "%nFor a Spring Boot service, %s has these properties:%n",
        path(application + ".properties"));
    files
        .maskedProperties(ClusterFiles.withPods(url))
        .lines()
        .forEach(line -> out.println("  " + line));
    if (namespace != null) {
      out.println(
          "In a pod, mount that file and ca.pem from a Secret, and set HOLDFAST_TLS_CA to the mounted"
              + " ca.pem; see docs/operations/kubernetes.md#connecting-an-application.");
    }
  }
}
