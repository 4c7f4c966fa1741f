package io.holdfast.cli.cluster.init;

import io.holdfast.config.PropertiesText;
import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.net.access.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Prepares a cluster's files in memory, and then writes them. Single-use. */
final class ClusterFiles {
  private final Path directory;
  private final String application;
  private final CertificateAuthority authority = new CertificateAuthority();
  private final String adminPassword = password();
  private final String applicationPassword = password();
  private final Map<String, String> files = new LinkedHashMap<>();

  ClusterFiles(Path directory, String application) throws GeneralSecurityException {
    this.directory = directory.toAbsolutePath().normalize();
    this.application = application;
    files.put("ca.key", authority.own().key());
    files.put("ca.pem", authority.own().certificate());
  }

  /** Adds a self-contained directory for each node, and returns the cluster's URLs. */
  String addNodes(List<NodeAddress> nodes) throws GeneralSecurityException {
    String users = users();
    String peers =
        nodes.stream()
            .map(node -> node.name() + ": \"" + node.peer() + "\"")
            .collect(Collectors.joining(", "));
    for (NodeAddress node : nodes) {
      var issued = authority.issue(node.name(), List.of(node.name(), node.host()));
      files.put(node.name() + "/node.pem", issued.certificate());
      files.put(node.name() + "/node.key", issued.key());
      files.put(node.name() + "/ca.pem", authority.own().certificate());
      files.put(node.name() + "/users.conf", users);
      files.put(
          node.name() + "/holdfast.conf",
          """
          listen: "%s"
          http: "127.0.0.1:%s"
          jetstream { store_dir: data }
          tls { cert_file: node.pem, key_file: node.key }
          cluster {
            node: %s
            nodes { %s }
            tls { cert_file: node.pem, key_file: node.key, ca_file: ca.pem }
          }
          include users.conf
          """
              .formatted(node.client(), node.httpPort(), node.name(), peers));
    }
    return nodes.stream().map(node -> "tls://" + node.client()).collect(Collectors.joining(","));
  }

  /** Adds the secret that the Kubernetes manifest mounts, and returns the service's URL. */
  String addKubernetesSecret(String namespace) throws GeneralSecurityException {
    String service = "holdfast." + namespace;
    for (String pod : List.of("holdfast-0", "holdfast-1", "holdfast-2")) {
      var issued =
          authority.issue(
              pod,
              List.of(
                  pod,
                  pod + ".holdfast-peers." + namespace + ".svc",
                  "holdfast",
                  service,
                  service + ".svc",
                  service + ".svc.cluster.local",
                  "localhost",
                  "127.0.0.1"));
      files.put("server/" + pod + ".pem", issued.certificate());
      files.put("server/" + pod + ".key", issued.key());
    }
    files.put("server/ca.pem", authority.own().certificate());
    files.put("server/holdfast.conf", users());
    files.put("admin.password", adminPassword + "\n");
    return "tls://" + service + ".svc:4222";
  }

  private String users() {
    return """
        authorization {
          users [
            { user: admin, password: "%s" }
            { user: "%s", password: "%s"
              buckets {
                locks: manage
                elections: manage
                leases: manage
                jobs: manage
                jobs-%s: manage
                settings: write
                settings-instances: manage
              }
            }
          ]
        }
        """
        .formatted(
            Secret.hashOf(adminPassword),
            application,
            Secret.hashOf(applicationPassword),
            application);
  }

  /** Adds the logins for shells and for Spring Boot. */
  void addLogins(String url) {
    files.put("admin.env", environment(url, "admin", adminPassword));
    files.put(application + ".env", environment(url, application, applicationPassword));
    files.put(application + ".properties", properties(url, applicationPassword));
  }

  String properties(String url, String password) {
    String ca = directory.resolve("ca.pem").toString();
    String escaped =
        PropertiesText.write(new TreeMap<>(Map.of("holdfast.tls.ca", ca)))
            .chars()
            .mapToObj(c -> c < 0x7F ? Character.toString(c) : "\\u%04X".formatted(c))
            .collect(Collectors.joining());
    return """
        holdfast.url=%s
        %sholdfast.user=%s
        holdfast.password=%s
        holdfast.jobs.bucket=jobs-%s
        """
        .formatted(url, escaped, application, password, application);
  }

  private String environment(String url, String user, String password) {
    return """
        export HOLDFAST_URL=%s
        export HOLDFAST_TLS_CA=%s
        export HOLDFAST_USER=%s
        export HOLDFAST_PASSWORD=%s
        """
        .formatted(quoted(url), quoted(directory.resolve("ca.pem")), user, password);
  }

  /** Quotes a word for a POSIX shell if necessary. */
  static String quoted(Object word) {
    String text = word.toString();
    return text.matches("[\\w./:,+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }

  /** Writes the files so that only their owner can read them. Never replaces a file. */
  void write() throws IOException {
    if (Files.exists(directory)) {
      try (var present = Files.list(directory)) {
        if (present.findAny().isPresent()) {
          throw new AlreadyExistsException(
              directory + " is not empty, and keys are never replaced: choose a new directory");
        }
      }
    }
    for (var each : files.entrySet()) {
      Path file = directory.resolve(each.getKey());
      Files.createDirectories(file.getParent(), mode("rwx------"));
      Files.writeString(Files.createFile(file, mode("rw-------")), each.getValue());
    }
  }

  private FileAttribute<?>[] mode(String permissions) {
    return directory.getFileSystem().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }

  private static String password() {
    var bytes = new byte[24];
    new SecureRandom().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }
}
