package io.holdfast.cli.server;

import io.holdfast.cli.config.ServerConfig;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.node.HoldfastNode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reloads users and certificates atomically; after an error nothing changes. Thread-safe. */
final class ConfigReloader implements Runnable {
  private static final Logger log = LoggerFactory.getLogger(ConfigReloader.class);

  private final HoldfastNode node;
  private final ConfigSource setup;
  private final ServerConfig.Settings atStart;

  ConfigReloader(HoldfastNode node, ConfigSource setup, ServerConfig atStart) {
    this.node = node;
    this.setup = setup;
    this.atStart = atStart.settings();
  }

  @Override
  public synchronized void run() {
    try {
      ServerConfig now = setup.read();
      node.reload(now.access(), setup.tls(now));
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
      log.error("Reload failed; keeping the previous configuration: {}", e.getMessage());
    }
  }
}
