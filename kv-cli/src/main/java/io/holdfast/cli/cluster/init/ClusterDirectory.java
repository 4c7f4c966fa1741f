package io.holdfast.cli.cluster.init;

import io.holdfast.cli.config.ServerConfig;
import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.SecretFiles;
import io.holdfast.kv.internal.TextDecoder;
import io.holdfast.kv.internal.tls.CertificateExpiry;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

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
          .sorted(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder()))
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
    return TextDecoder.decode(path(file).toString(), Files.readAllBytes(path(file)));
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

  /** Returns the text of every {@code ca.pem} after a change. Other CAs in a file stay. */
  Map<String, String> trusting(Predicate<X509Certificate> removed, String added)
      throws IOException, GeneralSecurityException {
    var files = new HashMap<String, String>();
    for (String folder : Stream.concat(folders().stream(), Stream.of("")).toList()) {
      String file = folder.isEmpty() ? "ca.pem" : folder + "/ca.pem";
      var kept = certificates(file).stream().filter(removed.negate()).toList();
      files.put(file, CertificateAuthority.pem(kept) + added);
    }
    return files;
  }

  /** Returns the files with the logins for shells and for Spring Boot. */
  List<String> loginFiles() throws IOException {
    try (var all = Files.list(root)) {
      return all.map(each -> String.valueOf(each.getFileName()))
          .filter(name -> name.endsWith(".env") || name.endsWith(".properties"))
          .toList();
    }
  }

  List<X509Certificate> certificates(String file) {
    return CertificateExpiry.certificates(path(file));
  }

  /** Returns the certificate in {@code ca.pem} that signed a node's. */
  X509Certificate issuer(String file) {
    X509Certificate node = certificates(file).get(0);
    return certificates("ca.pem").stream()
        .filter(each -> CertificateExpiry.signed(each, node))
        .findFirst()
        .orElseThrow(() ->
            new InvalidArgumentException(
                "cannot change %s, which ca.pem did not sign: add its CA's certificate to ca.pem, or renew it at that CA"
                    .formatted(path(file))));
  }

  /** Returns the CA that signs now. */
  CertificateAuthority authority() throws IOException {
    return authority("ca.key");
  }

  /** Returns the CA in {@code ca.pem} whose key is in a file. */
  CertificateAuthority authority(String key) throws IOException {
    var reasons = new LinkedHashSet<String>();
    for (X509Certificate each : certificates("ca.pem")) {
      try {
        return CertificateAuthority.load(each, SecretFiles.text(path(key)), Instant.now());
      } catch (NoSuchFileException e) {
        reasons.add("the key does not exist");
      } catch (GeneralSecurityException | IllegalArgumentException e) {
        reasons.add(e.getMessage());
      }
    }
    throw new InvalidArgumentException(
        "cannot sign with %s and ca.pem (%s): put the files back, or create a new CA with 'holdfast cluster replace-ca'"
            .formatted(path(key), String.join("; ", reasons)));
  }

  /** Writes the files, each in one step, and deletes those whose text is empty. */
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
    var _ = finishPending();
  }

  /** Refuses a text that a server would reject, unless it rejects the present one too. */
  private static void checkUsers(Path file, String text) throws IOException {
    Path draft = PrivateFiles.draftOf(file);
    try {
      var _ = ServerConfig.read(file);
    } catch (InvalidArgumentException needsTheServersVariables) {
      return;
    }
    try {
      Files.deleteIfExists(draft);
      PrivateFiles.create(draft, text);
      var _ = ServerConfig.read(draft);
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
        String text = journal.getProperty(file);
        if (text.isEmpty()) {
          PrivateFiles.delete(path(file));
        } else if (file.contains("/") == ofNodes) {
          PrivateFiles.replace(path(file), text);
        }
      }
    }
    PrivateFiles.delete(path(JOURNAL));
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
