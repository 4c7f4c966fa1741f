package io.holdfast.cli.server;

import io.holdfast.cli.config.ServerConfig;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.raft.PeerTls;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Checks a running server's files on disk, as {@code server --check} does. Thread-safe. */
final class StartCheck implements Supplier<Optional<PeerTls>> {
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
   * @throws RuntimeException if a start or the last reload refuses the files
   */
  @Override
  public synchronized Optional<PeerTls> get() {
    var now = FileVersions.of(setup.files(config));
    if (!now.equals(valid)) {
      ServerConfig changed = setup.read();
      validation.accept(changed);
      config = changed;
      valid = now;
    }
    String failure = reloader.failure();
    if (!failure.isEmpty()) {
      throw new InvalidArgumentException(failure);
    }
    return Optional.ofNullable(setup.cluster().tls(config.settings().cluster().tls()));
  }
}
