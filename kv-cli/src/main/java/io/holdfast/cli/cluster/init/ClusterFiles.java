package io.holdfast.cli.cluster.init;

import io.holdfast.kv.AlreadyExistsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Prepares a cluster's files in memory, and then writes them. Single-use. */
final class ClusterFiles {
  private static final List<String> PODS = List.of("holdfast-0", "holdfast-1", "holdfast-2");
  private static final Pattern SERVICE =
      Pattern.compile("tls://holdfast\\.([a-z0-9-]+)\\.svc:4222");

  private final Path directory;
  private final String application;
  private final CertificateAuthority authority;
  private final CertificateAuthority.Issued own;
  private final Account admin = new Account(Account.ADMIN);
  private final Account account;
  private final Map<String, String> files = new LinkedHashMap<>();

  /** Creates the CA, whose certificates are issued as of {@code now}. */
  ClusterFiles(Path directory, String application, Instant now) throws GeneralSecurityException {
    this.directory = directory.toAbsolutePath().normalize();
    this.application = application;
    this.account = new Account(application);
    this.authority = new CertificateAuthority(now);
    this.own = authority.own();
    files.put("ca.key", own.key());
    files.put("ca.pem", own.certificate());
  }

  /** Adds a self-contained directory for each node, and returns the cluster's URLs. */
  String addNodes(List<NodeAddress> nodes) throws GeneralSecurityException {
    String users = UsersFile.of(users());
    for (NodeAddress node : nodes) {
      files.putAll(ofNode(node, nodes, authority, own.certificate(), users));
    }
    return nodes.stream().map(node -> "tls://" + node.client()).collect(Collectors.joining(","));
  }

  /** Returns the files of one of {@code members}, by their path in the cluster's directory. */
  static Map<String, String> ofNode(
      NodeAddress node,
      List<NodeAddress> members,
      CertificateAuthority authority,
      String trusted,
      String users)
      throws GeneralSecurityException {
    String peers =
        members.stream()
            .map(member -> member.name() + ": \"" + member.peer() + "\"")
            .collect(Collectors.joining(", "));
    var issued = authority.issue(node.name(), List.of(node.name(), node.host()));
    String config =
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
        watch_files: true
        include users.conf
        """
            .formatted(node.listen(), node.httpPort(), node.name(), peers);
    return Map.of(
        node.name() + "/node.pem", issued.certificate(),
        node.name() + "/node.key", issued.key(),
        node.name() + "/ca.pem", trusted,
        node.name() + "/users.conf", users,
        node.name() + "/holdfast.conf", config);
  }

  /** Adds the secret that the Kubernetes manifest mounts, and returns the service's URL. */
  String addKubernetesSecret(String namespace) throws GeneralSecurityException {
    String service = "holdfast." + namespace;
    for (String pod : PODS) {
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
    files.put("server/ca.pem", own.certificate());
    String users = users();
    if (!application.equals(Account.BACKUP)) {
      var backup = new Account(Account.BACKUP);
      users +=
          backup.entry("monitor: true, permissions { publish: \"$HOLDFAST.API.ADMIN.BACKUP\" }");
      files.put("server/" + Account.BACKUP + ".password", backup.passwordFile());
    }
    files.put("server/holdfast.conf", "watch_files: true\n" + UsersFile.of(users));
    return "tls://" + service + ".svc:4222";
  }

  /**
   * Adds the pods' URLs to that of the Kubernetes service, which for a while still leads to the pod
   * of a lost host. Returns any other URLs unchanged.
   */
  static String withPods(String url) {
    var service = SERVICE.matcher(url);
    if (!service.matches()) {
      return url;
    }
    return PODS.stream()
        .map(pod -> "tls://%s.holdfast-peers.%s.svc:4222".formatted(pod, service.group(1)))
        .collect(Collectors.joining(",", url + ",", ""));
  }

  private String users() {
    return admin.entry() + account.entry(account.defaultBuckets());
  }

  /** Adds the logins for shells, for {@code --password-file} and for Spring Boot. */
  void addLogins(String url) {
    Path trusted = directory.resolve("ca.pem");
    files.put("admin.env", admin.environment(url, trusted));
    files.put("admin.password", admin.passwordFile());
    files.put(application + ".env", account.environment(url, trusted));
    files.put(application + ".password", account.passwordFile());
    files.put(
        application + ".properties",
        account.properties(url, trusted) + Account.defaultBucketProperties());
  }

  /** Returns the application's properties without its password. */
  String maskedProperties(String url) {
    return account.masked(account.properties(url, directory.resolve("ca.pem")));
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
              directory
                  + " is not empty, and keys are never replaced: choose a new directory, or"
                  + " empty this one if it is left over from an interrupted 'cluster init'");
        }
      }
    }
    for (var each : files.entrySet()) {
      PrivateFiles.create(directory.resolve(each.getKey()), each.getValue());
    }
  }
}
