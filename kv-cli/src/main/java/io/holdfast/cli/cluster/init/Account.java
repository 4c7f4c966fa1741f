package io.holdfast.cli.cluster.init;

import static io.holdfast.cli.cluster.init.ClusterFiles.quoted;

import io.holdfast.config.internal.text.PropertiesText;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.net.access.Secret;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A user with a new password: its entry in the users file, and the files with its login. */
final class Account {
  static final String ADMIN = "admin";

  /** The user of the Kubernetes CronJob. */
  static final String BACKUP = "holdfast-backup";

  private final String name;
  private final String password = newPassword();
  private final String hash = Secret.hashOf(password);

  Account(String name) {
    this.name = name;
  }

  /** Checks the name of an application, which the message calls {@code what}. */
  static void checkApplication(String what, String name) {
    if (!name.matches("\\w[\\w-]{0,63}") || name.equalsIgnoreCase(ADMIN)) {
      throw new InvalidArgumentException(
          "%s '%s' is invalid: use up to 64 letters, digits, '-' or '_', and not 'admin'"
              .formatted(what, name));
    }
  }

  private static String newPassword() {
    var bytes = new byte[24];
    new SecureRandom().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  String hash() {
    return hash;
  }

  /** Returns the rights of the first application, which uses the default buckets. */
  Map<String, String> defaultBuckets() {
    var rights =
        manage(
            List.of(
                "locks",
                "elections",
                "leases",
                "jobs",
                own("jobs"),
                "partitions",
                own("partitions")));
    rights.put("settings", "write");
    rights.put("settings-instances", "manage");
    return rights;
  }

  /** Returns the rights of an application that shares no bucket. */
  Map<String, String> ownBuckets() {
    var rights =
        manage(
            List.of(
                own("locks"),
                own("elections"),
                own("leases"),
                own("jobs"),
                own("partitions"),
                own("settings")));
    rights.put(own("settings") + "-instances", "manage");
    return rights;
  }

  private String own(String bucket) {
    return bucket + "-" + name;
  }

  private static Map<String, String> manage(List<String> buckets) {
    var rights = new LinkedHashMap<String, String>();
    buckets.forEach(bucket -> rights.put(bucket, "manage"));
    return rights;
  }

  /** Returns the entry of a user with full access. */
  String entry() {
    return "    { user: %s, password: \"%s\" }\n".formatted(name, hash);
  }

  /** Returns the entry of a user with these rights by bucket. */
  String entry(Map<String, String> rights) {
    return entry(
        rights.entrySet().stream()
            .map(each -> "  " + each.getKey() + ": " + each.getValue() + "\n")
            .collect(Collectors.joining("", "buckets {\n", "}")));
  }

  /** Returns the entry of a user with these further keys. */
  String entry(String keys) {
    return "    { user: \"%s\", password: \"%s\"\n%s    }\n".formatted(name, hash, keys.indent(6));
  }

  String passwordFile() {
    return password + "\n";
  }

  /** Returns the login for shells. The released lines stay last, for scripts that parse them. */
  String environment(String url, Path authority) {
    return """
    export NATS_URL=%1$s
    export NATS_CA=%2$s
    export NATS_USER=%3$s
    export NATS_PASSWORD=%4$s
    export HOLDFAST_URL=%1$s
    export HOLDFAST_TLS_CA=%2$s
    export HOLDFAST_USER=%3$s
    export HOLDFAST_PASSWORD=%4$s
    """
        .formatted(quoted(url), quoted(authority), name, password);
  }

  /** Returns the line before {@link #environment} that makes commands use {@link #ownBuckets}. */
  String ownBucketEnvironment() {
    return "export HOLDFAST_APP=" + name + "\n";
  }

  /** Returns the login for Spring Boot, with the default buckets. */
  String properties(String url, Path authority) {
    String escaped =
        PropertiesText.write(new TreeMap<>(Map.of("holdfast.tls.ca", authority.toString())))
            .chars()
            .mapToObj(c -> c < 0x7F ? Character.toString(c) : "\\u%04X".formatted(c))
            .collect(Collectors.joining());
    return """
    holdfast.url=%s
    %sholdfast.user=%s
    holdfast.password=%s
    holdfast.jobs.bucket=%s
    holdfast.partitions.bucket=%s
    # Keeps this application's ShedLock tasks and LockRegistry keys apart from those of others.
    holdfast.integrations.namespace=${spring.application.name}
    """
        .formatted(url, escaped, name, password, own("jobs"), own("partitions"));
  }

  /** Returns the further properties that select {@link #ownBuckets}. */
  String ownBucketProperties() {
    return """
    holdfast.locks.bucket=%s
    holdfast.leader.bucket=%s
    holdfast.leases.bucket=%s
    holdfast.config.bucket=%4$s
    # The start fails until this bucket exists. Remove the line if there are no live settings.
    spring.config.import=holdfast:%4$s
    """
        .formatted(own("locks"), own("elections"), own("leases"), ownSettings());
  }

  /** Returns the further properties of the first application, which cannot create its settings. */
  static String defaultBucketProperties() {
    return """
    # For live settings, run 'holdfast kv add settings --history 20' as admin, and enable this line.
    #spring.config.import=holdfast:settings
    """;
  }

  String ownSettings() {
    return own("settings");
  }

  /** Puts this password into the text of an environment or properties file. */
  String withPassword(String login) {
    return login.replaceAll(
        "(?m)^(export (?:HOLDFAST|NATS)_PASSWORD=|holdfast\\.password=).*$", "$1" + password);
  }

  /** Hides the password in a text that is printed. */
  String masked(String text) {
    return text.replace(password, "(see the file)");
  }
}
