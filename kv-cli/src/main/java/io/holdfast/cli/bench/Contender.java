package io.holdfast.cli.bench;

import io.holdfast.cli.Workplace;
import io.holdfast.cli.bench.target.BenchTarget;
import io.holdfast.cli.bench.target.Durability;
import io.holdfast.cli.bench.target.ServerKind;
import io.holdfast.kv.InvalidArgumentException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A server to benchmark, either already running or started on first use. Not thread-safe. */
final class Contender implements AutoCloseable {
  private final @Nullable ServerKind kind;
  private final Workplace place;
  private final int nodes;
  private @Nullable BenchTarget running;

  private Contender(
      @Nullable ServerKind kind, Workplace place, int nodes, @Nullable BenchTarget running) {
    this.kind = kind;
    this.place = place;
    this.nodes = nodes;
    this.running = running;
  }

  static Contender of(ServerKind kind, Workplace place, int nodes) {
    return new Contender(kind, place, nodes, null);
  }

  static Contender at(BenchTarget target, Workplace place) {
    return new Contender(null, place, 1, target);
  }

  String name() {
    return kind == null ? target().name() : kind.name();
  }

  Durability durability() {
    return kind == null ? target().durability() : kind.durability();
  }

  /** Returns the running server. */
  BenchTarget target() {
    if (running == null) {
      throw new IllegalStateException("the server has not been started");
    }
    return running;
  }

  /** Starts the server if necessary and returns it. */
  BenchTarget start() throws Exception {
    if (running == null && kind != null) {
      running = kind.start(place, place.folder(kind.name()), nodes);
    }
    return target();
  }

  /** Returns the kind of server, for starting more instances. Fails for an external server. */
  ServerKind kind() {
    return Optional.ofNullable(kind)
        .orElseThrow(
            () ->
                new InvalidArgumentException(
                    "workload 'start' needs a server that the benchmark starts itself:"
                        + " omit --url"));
  }

  @Override
  public void close() {
    if (running != null) {
      running.close();
    }
  }
}
