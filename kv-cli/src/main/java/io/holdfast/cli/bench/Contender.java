package io.holdfast.cli.bench;

import io.holdfast.cli.bench.target.BenchTarget;
import io.holdfast.cli.bench.target.Durability;
import io.holdfast.cli.bench.target.ServerKind;
import io.holdfast.cli.support.ProcessWorkspace;
import io.holdfast.kv.InvalidArgumentException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A server to benchmark, either already running or started on first use. Not thread-safe. */
public final class Contender implements AutoCloseable {
  private final @Nullable ServerKind kind;
  private final ProcessWorkspace place;
  private final int nodes;
  private @Nullable BenchTarget running;

  private Contender(
      @Nullable ServerKind kind, ProcessWorkspace place, int nodes, @Nullable BenchTarget running) {
    this.kind = kind;
    this.place = place;
    this.nodes = nodes;
    this.running = running;
  }

  public static Contender of(ServerKind kind, ProcessWorkspace place, int nodes) {
    return new Contender(kind, place, nodes, null);
  }

  public static Contender at(BenchTarget target, ProcessWorkspace place) {
    return new Contender(null, place, 1, target);
  }

  public String name() {
    return kind == null ? target().name() : kind.name();
  }

  public Durability durability() {
    return kind == null ? target().durability() : kind.durability();
  }

  int nodes() {
    return nodes;
  }

  boolean isRunning() {
    return running != null;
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
        .orElseThrow(() ->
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
