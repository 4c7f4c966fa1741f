package io.holdfast.cli.cluster.init;

import io.holdfast.cli.config.ServerConfig;
import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.CertificateExpiry;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;

/**
 * A directory that {@code cluster init} wrote, locked against other commands. Files are named by
 * their path in it. A change is journaled first, so that an interrupted one can be completed and no
 * node keeps the hash of a password that was never saved. Not thread-safe.
 */
final class ClusterDirectory implements AutoCloseable {
  static final String JOURNAL = ".pending";

  private static final String SECRET = "server";
  private static final Pattern URL = Pattern.compile("(?m)^export HOLDFAST_URL='?([^'\\s]+)");

  /** Starts the journal's entries that are not files. */
  private static final String NOTE = "/";

  /**
   * What a command was asked to do, and what it prints afterwards. Contains no secret.
   *
   * @param request the command's name and arguments
   */
  record Report(String request, String text, String json) {}

  private final Path root;
  private final FileChannel lock;

  private ClusterDirectory(Path root, FileChannel lock) {
    this.root = root;
    this.lock = lock;
  }

  static ClusterDirectory open(Path root) throws IOException {
    if (!Files.exists(root.resolve("ca.pem")) || folders(root).isEmpty()) {
      throw new InvalidArgumentException(
          root
              + " does not have ca.pem and the nodes' directories: set --dir to the directory that"
              + " 'holdfast cluster init' wrote");
    }
    var lock =
        FileChannel.open(
            root.resolve(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (lock.tryLock() == null) {
      lock.close();
      throw new AlreadyExistsException("another command is changing " + root + ": wait for it");
    }
    return new ClusterDirectory(root, lock);
  }

  private static List<String> folders(Path root) throws IOException {
    try (var all = Files.list(root)) {
      return all.filter(each -> Files.exists(each.resolve("holdfast.conf")))
          .map(each -> String.valueOf(each.getFileName()))
          .filter(name -> name.matches("n\\d{1,6}|" + SECRET))
          .sorted(Comparator.comparing(String::length).thenComparing(Comparator.naturalOrder()))
          .toList();
    }
  }

  /** Returns the nodes' directories, oldest first, or that of the Kubernetes secret. */
  List<String> folders() throws IOException {
    return folders(root);
  }

  boolean isKubernetes() {
    return has(SECRET + "/holdfast.conf");
  }

  List<String> usersFiles() throws IOException {
    return isKubernetes()
        ? List.of(SECRET + "/holdfast.conf")
        : folders().stream().map(node -> node + "/users.conf").toList();
  }

  List<String> nodeCertificates() throws IOException {
    if (!isKubernetes()) {
      return folders().stream().map(node -> node + "/node.pem").toList();
    }
    try (var all = Files.list(path(SECRET))) {
      return all.map(each -> SECRET + "/" + each.getFileName())
          .filter(name -> name.matches(".*/holdfast-\\d+\\.pem"))
          .sorted()
          .toList();
    }
  }

  Path path(String file) {
    return root.resolve(file);
  }

  Path absolute(String file) {
    return path(file).toAbsolutePath().normalize();
  }

  boolean has(String file) {
    return Files.exists(path(file));
  }

  String read(String file) throws IOException {
    return Files.readString(path(file));
  }

  UsersFile users(String file) throws IOException {
    return new UsersFile(path(file), read(file));
  }

  /** Returns the cluster's URLs. */
  String url() throws IOException {
    var found = URL.matcher(read("admin.env"));
    if (!found.find()) {
      throw new InvalidArgumentException(
          path("admin.env") + " has no line 'export HOLDFAST_URL=…': add the cluster's URLs");
    }
    return found.group(1);
  }

  /** Reads a file that holds one certificate. */
  X509Certificate certificate(String file) {
    List<X509Certificate> all = CertificateExpiry.certificates(path(file));
    if (all.size() > 1) {
      throw new InvalidArgumentException(
          path(file)
              + " has several certificates, so 'cluster init' did not write it: use the tool that did");
    }
    return all.get(0);
  }

  CertificateAuthority authority() throws IOException {
    if (!has("ca.key")) {
      throw new InvalidArgumentException(
          path("ca.key") + " does not exist, and certificates are signed with it: put it back");
    }
    X509Certificate certificate = certificate("ca.pem");
    try {
      return CertificateAuthority.load(certificate, read("ca.key"), Instant.now());
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new InvalidArgumentException(
          "cannot sign with %s and ca.pem (%s): put back the two files that 'cluster init' wrote"
              .formatted(path("ca.key"), e.getMessage()),
          e);
    }
  }

  /** Writes the files, each in one step. */
  void write(Map<String, String> files, Report report) throws IOException {
    for (String users : usersFiles()) {
      if (files.containsKey(users)) {
        checkUsers(path(users), files.get(users));
      }
    }
    var journal = new Properties();
    journal.putAll(files);
    journal.setProperty(NOTE + "request", report.request());
    journal.setProperty(NOTE + "text", report.text());
    journal.setProperty(NOTE + "json", report.json());
    var text = new StringWriter();
    journal.store(text, "The next command that changes this directory writes these files first.");
    PrivateFiles.replace(path(JOURNAL), text.toString());
    var unused = finishPending();
  }

  /** Refuses a text that a server would reject, unless it rejects the present one too. */
  private static void checkUsers(Path file, String text) throws IOException {
    Path draft = PrivateFiles.draftOf(file);
    try {
      var unused = ServerConfig.read(file);
    } catch (InvalidArgumentException needsTheServersVariables) {
      return;
    }
    try {
      Files.deleteIfExists(draft);
      PrivateFiles.create(draft, text);
      var unused = ServerConfig.read(draft);
    } catch (InvalidArgumentException e) {
      throw new InvalidArgumentException(
          "the change would make " + file + " invalid, so nothing was written: " + e.getMessage(),
          e);
    } finally {
      Files.deleteIfExists(draft);
    }
  }

  /** Completes the journaled change, if there is one, and returns its report. */
  Optional<Report> finishPending() throws IOException {
    if (!has(JOURNAL)) {
      return Optional.empty();
    }
    var journal = new Properties();
    try (var in = Files.newBufferedReader(path(JOURNAL))) {
      journal.load(in);
    }
    List<String> files =
        journal.stringPropertyNames().stream()
            .filter(key -> !key.startsWith(NOTE))
            .sorted()
            .toList();
    // The nodes' files come first, so that no client has a password before its server does.
    for (boolean ofNodes : List.of(true, false)) {
      for (String file : files) {
        if (file.contains("/") == ofNodes) {
          PrivateFiles.replace(path(file), journal.getProperty(file));
        }
      }
    }
    Files.delete(path(JOURNAL));
    return Optional.of(
        new Report(
            journal.getProperty(NOTE + "request", ""),
            journal.getProperty(NOTE + "text", ""),
            journal.getProperty(NOTE + "json", "")));
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
