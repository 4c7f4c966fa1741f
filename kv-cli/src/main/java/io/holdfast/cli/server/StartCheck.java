package io.holdfast.cli.server;

import io.holdfast.cli.config.ServerConfig;
import io.holdfast.cli.config.UnsetVariables;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.tls.PemFiles;
import io.holdfast.node.internal.FileVerdict;
import io.holdfast.node.internal.FileVerdict.Severity;
import io.holdfast.raft.PeerTls;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Checks a running server's files on disk, as {@code server --check} does. Thread-safe. */
final class StartCheck implements FileVerdict.Source {
  private static final FileVerdict NO_USERS =
      new FileVerdict(Severity.ERROR, ConfigReloader.NO_USERS, null);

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

  @Override
  public synchronized FileVerdict check() {
    try {
      return checkOrThrow();
    } catch (RuntimeException e) {
      return FileVerdict.error(e);
    }
  }

  private FileVerdict checkOrThrow() {
    var now = FileVersions.of(setup.files(config));
    // A reload also fails if the files only need a restart, so its failure alone proves nothing.
    String failure = reloader.failure();
    if (!now.equals(valid) || !failure.isEmpty()) {
      var unset = new UnsetVariables();
      ServerConfig changed = validate(unset);
      if (!unset.names().isEmpty()) {
        return checkPartly(changed, unset);
      }
      config = changed;
      valid = now;
    }
    return failure.equals(ConfigReloader.NO_USERS)
        ? NO_USERS
        : FileVerdict.valid(peerFiles(config));
  }

  /** Reads on after an unset variable, which the next start may have, to find any other error. */
  private ServerConfig validate(UnsetVariables unset) {
    ServerConfig changed = config;
    try {
      changed = setup.read(unset::resolve, unset::tryExcuse);
      if (!unset.hasDroppedASection()) {
        validation.accept(changed);
      }
    } catch (InvalidArgumentException | ConfigSource.UnreadableException e) {
      // The node knows nothing of variables, and can only quote the path or name that it refuses.
      if (!unset.occurIn(e.getMessage())) {
        throw e;
      }
    }
    return changed;
  }

  /**
   * Looks for missing files and lost users, which an unset variable hides from the other checks.
   */
  private FileVerdict checkPartly(ServerConfig changed, UnsetVariables unset) {
    setup.files(changed).stream()
        .filter(file -> !unset.occurIn(file))
        .forEach(file -> PemFiles.require("certificate or key", file));
    boolean whole = !unset.hasDroppedASection();
    if (whole && config.access().requireLogin() && !changed.access().requireLogin()) {
      return NO_USERS;
    }
    return new FileVerdict(
        Severity.WARNING,
        "the running process lacks the environment variables %s: set them for the next start"
            .formatted(unset.names()),
        peerFiles(whole && !unset.occurIn(peerFiles(changed)) ? changed : config));
  }

  private @Nullable PeerTls peerFiles(ServerConfig of) {
    return setup.cluster().tls(of.settings().cluster().tls());
  }
}
