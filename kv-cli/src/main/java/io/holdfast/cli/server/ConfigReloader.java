package io.holdfast.cli.server;

import io.holdfast.cli.config.ServerConfig;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.time.Repeating;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.node.HoldfastNode;
import java.time.Duration;

/** Reloads users and certificates atomically; after an error nothing changes. Thread-safe. */
final class ConfigReloader implements Runnable {
  private static final Log log = Log.of(ConfigReloader.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** A failure can end without a change to a known file, as when a missing include appears. */
  static final int POLLS_BETWEEN_RETRIES = 30;

  static final String NO_USERS =
      "the changed files have no users, so anyone could connect: restore them, or send SIGHUP to confirm";

  private final HoldfastNode node;
  private final ConfigSource setup;
  private final ServerConfig.Settings atStart;
  private ServerConfig current;
  private FileVersions tried;
  private FileVersions seen;
  private String failure = "";
  private int pollsSinceTry;
  private final ThreadScheduler timer = ThreadScheduler.create("holdfast-reload");
  private final Repeating polls =
      new Repeating("check the configuration files", timer, POLL_INTERVAL, this::poll);

  /** Creates the reloader of a node that started with {@code atStart}, from {@code files}. */
  ConfigReloader(HoldfastNode node, ConfigSource setup, ServerConfig atStart, FileVersions files) {
    this.node = node;
    this.setup = setup;
    this.atStart = atStart.settings();
    this.current = atStart;
    this.tried = files;
    this.seen = files;
  }

  /** Polls the files until {@link #close}. */
  void watch() {
    polls.startWithRecovery();
  }

  void close() {
    polls.close();
    timer.close();
  }

  /** Reloads changed files once two polls in a row have seen the same contents. */
  synchronized void poll() {
    FileVersions before = seen;
    seen = FileVersions.of(setup.files(current));
    if (!seen.equals(before)) {
      return;
    }
    if (!seen.equals(tried)) {
      failure = "";
      reload(false);
    } else if (!failure.isEmpty() && ++pollsSinceTry >= POLLS_BETWEEN_RETRIES) {
      reload(false);
    }
  }

  /** Returns why the last reload failed, or an empty string if the files have changed since. */
  synchronized String failure() {
    return failure.isEmpty() || tried.equals(FileVersions.of(setup.files(current))) ? failure : "";
  }

  /** Reloads on request. */
  @Override
  public synchronized void run() {
    failure = "";
    reload(true);
  }

  private void reload(boolean requested) {
    tried = FileVersions.of(setup.files(current));
    pollsSinceTry = 0;
    try {
      ServerConfig now = setup.read();
      // An interrupted copy leaves an empty file, which is valid.
      if (!requested && current.access().requireLogin() && !now.access().requireLogin()) {
        throw new InvalidArgumentException(NO_USERS);
      }
      node.reload(now.access(), setup.tls(now));
      current = now;
      failure = "";
      log.info(
          "Reloaded users and certificates; clients that are no longer authorized are"
              + " disconnected");
      now.warnings().forEach(log::warn);
      if (!now.settings().equals(atStart)) {
        log.warn(
            "Settings other than users and certificates changed in {}; restart the server"
                + " to apply them",
            setup.file());
      }
    } catch (InvalidArgumentException | ConfigSource.UnreadableException e) {
      String why = String.valueOf(e.getMessage());
      if (!why.equals(failure)) {
        log.error("Reload failed; keeping the previous configuration: {}", why);
      }
      failure = why;
    }
  }
}
