package io.holdfast.cli.server;

import io.holdfast.cli.config.ServerConfig;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.tls.PemFiles;
import io.holdfast.node.internal.RestartCheck.IncompleteException;
import io.holdfast.raft.PeerTls;
import java.util.ArrayList;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Checks a running server's files on disk, as {@code server --check} does. Thread-safe. */
final class StartCheck implements Supplier<Optional<PeerTls>> {
  /** Begins the value that stands in for an unset variable, and so marks the errors it causes. */
  private static final String UNSET = "$unset.";

  /** An error in one of these sections can drop it, so that the rest looks wrong. */
  private static final Pattern IN_SECTION =
      Pattern.compile(":\\d+: '(authorization|accounts|tls|cluster[.](nodes|routes|tls))");

  private final ConfigSource setup;
  private final Consumer<ServerConfig> validation;
  private final ConfigReloader reloader;
  private ServerConfig config;
  private FileVersions valid;

  /** Creates the check of a server that started with {@code config}, from {@code files}. */
  StartCheck(
      ConfigSource setup,
      ServerConfig config,
      FileVersions files,
      Consumer<ServerConfig> validation,
      ConfigReloader reloader) {
    this.setup = setup;
    this.config = config;
    this.valid = files;
    this.validation = validation;
    this.reloader = reloader;
  }

  /**
   * Returns the files for peers that the configuration now names.
   *
   * @throws IncompleteException if it uses a variable that this process lacks
   * @throws RuntimeException if a start would refuse the files, or they have lost their users
   */
  @Override
  public synchronized Optional<PeerTls> get() {
    var now = FileVersions.of(setup.files(config));
    // A reload also fails if the files only need a restart, so its failure alone proves nothing.
    String failure = reloader.failure();
    if (!now.equals(valid) || !failure.isEmpty()) {
      validate();
      valid = now;
    }
    if (failure.equals(ConfigReloader.NO_USERS)) {
      throw new InvalidArgumentException(failure);
    }
    return Optional.ofNullable(peerFiles(config));
  }

  /** Reads on after an unset variable, which the next start may have, to find any other error. */
  private void validate() {
    var unset = new TreeSet<String>();
    var ignored = new ArrayList<String>();
    ServerConfig changed = config;
    boolean whole = false;
    try {
      changed =
          setup.read(
              name -> valueOf(name, unset),
              error -> !unset.isEmpty() && isUnknown(error) && ignored.add(error));
      whole = ignored.stream().noneMatch(IN_SECTION.asPredicate());
      if (whole) {
        validation.accept(changed);
      }
    } catch (InvalidArgumentException | ConfigSource.UnreadableException e) {
      if (unset.isEmpty() || !isUnknown(e.getMessage())) {
        throw e;
      }
    }
    if (unset.isEmpty()) {
      config = changed;
      return;
    }
    // The validation may have ended early, and a reload ends at the first such variable.
    setup.files(changed).stream()
        .filter(file -> !isUnknown(file))
        .forEach(file -> PemFiles.require("certificate or key", file));
    if (whole && config.access().requireLogin() && !changed.access().requireLogin()) {
      throw new InvalidArgumentException(ConfigReloader.NO_USERS);
    }
    throw new IncompleteException(
        "the running process lacks the environment variables %s: set them for the next start"
            .formatted(unset),
        peerFiles(whole && !isUnknown(peerFiles(changed)) ? changed : config));
  }

  private static boolean isUnknown(@Nullable Object value) {
    return String.valueOf(value).contains(UNSET);
  }

  private static String valueOf(String variable, Set<String> unset) {
    String value = System.getenv(variable);
    if (value != null) {
      return value;
    }
    unset.add(variable);
    return UNSET + variable;
  }

  private @Nullable PeerTls peerFiles(ServerConfig of) {
    return setup.cluster().tls(of.settings().cluster().tls());
  }
}
