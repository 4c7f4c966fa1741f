package io.holdfast.cli.bench.target;

import io.holdfast.cli.support.ProcessWorkspace;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A kind of server that the benchmark can start. Peers are discovered with {@link
 * java.util.ServiceLoader}.
 */
public interface ServerKind {
  /** Returns the name used in tables and on the command line. */
  String name();

  /** Returns the durability that the server is started with. */
  Durability durability();

  /** Returns why the server cannot be started on this machine, or empty if it can. */
  Optional<String> missing();

  /** Returns whether the server can form a cluster that replicates every write to a majority. */
  default boolean clusters() {
    return false;
  }

  /**
   * Starts a server on a new or previously used data directory, and waits until it accepts
   * connections.
   *
   * @param nodes the cluster size; more than 1 requires {@link #clusters}
   */
  BenchTarget start(ProcessWorkspace place, Path data, int nodes) throws Exception;
}
