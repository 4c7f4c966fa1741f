package io.holdfast.cli.server;

import io.holdfast.cli.config.ServerConfig;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.node.internal.RestartCheck.IncompleteException;
import io.holdfast.raft.PeerTls;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Checks a running server's files on disk, as {@code server --check} does. Thread-safe. */
final class StartCheck implements Supplier<Optional<PeerTls>> {
  /** Stands in for the value of an unset variable, and so marks the errors that this causes. */
  private static final String UNSET = "unset-variable-";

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
    ServerConfig changed = config;
    try {
      changed = setup.read(name -> valueOf(name, unset));
      validation.accept(changed);
    } catch (InvalidArgumentException | ConfigSource.UnreadableException e) {
      List<String> errors =
          String.valueOf(e.getMessage()).lines().filter(line -> !line.contains(UNSET)).toList();
      if (!errors.isEmpty()) {
        throw new InvalidArgumentException(String.join("\n", errors), e);
      }
    }
    if (!unset.isEmpty()) {
      throw new IncompleteException(
          "the running process lacks the environment variables %s: set them for the next start"
              .formatted(unset),
          peerFiles(changed));
    }
    config = changed;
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
