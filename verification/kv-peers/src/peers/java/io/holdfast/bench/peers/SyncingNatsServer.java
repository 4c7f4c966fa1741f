package io.holdfast.bench.peers;

import io.holdfast.cli.bench.target.Durability;
import java.util.Optional;

/** Starts nats-server with {@code sync_interval: always}. */
public final class SyncingNatsServer extends NatsServer {
  @Override
  public String name() {
    return "nats-sync";
  }

  @Override
  public Durability durability() {
    return Durability.FSYNC;
  }

  @Override
  public Optional<String> missing() {
    return super.missing()
        .or(() ->
            PROGRAM.version().matches(".* v2\\.\\d\\..*")
                ? Optional.of("sync_interval needs nats-server 2.10 or later")
                : Optional.empty());
  }
}
