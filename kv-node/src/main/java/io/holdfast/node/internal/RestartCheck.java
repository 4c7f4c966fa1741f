package io.holdfast.node.internal;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.cluster.ClusterStatus.NodeStatus;
import io.holdfast.kv.cluster.RestartReport;
import io.holdfast.kv.cluster.RestartReport.Trust;
import io.holdfast.raft.PeerTls;
import io.holdfast.raft.link.LinkTls;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Checks which peers this node reaches, and whether it would start from its files. Thread-safe. */
public final class RestartCheck {
  /** Less than the time for which another node waits for the report. */
  private static final int FILES_TIMEOUT_MILLIS = 1_500;

  /** Thrown by a check that has found no error, but cannot tell whether a start would succeed. */
  public static final class IncompleteException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient @Nullable PeerTls next;

    /**
     * {@code next} has the files for peers that a start would probably use, or is null for none.
     */
    public IncompleteException(String reason, @Nullable PeerTls next) {
      super(reason);
      this.next = next;
    }
  }

  private record Files(String refusal, Trust now, Trust next) {
    static Files refused(String why) {
      return new Files(why, Trust.NONE, Trust.NONE);
    }
  }

  private final String name;
  private final @Nullable ClusterControl cluster;
  private final @Nullable PeerTls peerFiles;
  private final @Nullable LinkTls peers;
  private volatile Supplier<Optional<PeerTls>> configuration;
  private CompletableFuture<Files> reading = CompletableFuture.completedFuture(Files.refused(""));

  /** Creates the check. Without TLS between the nodes, the last two arguments are null. */
  public RestartCheck(
      String name,
      @Nullable ClusterControl cluster,
      @Nullable PeerTls peerFiles,
      @Nullable LinkTls peers) {
    this.name = name;
    this.cluster = cluster;
    this.peerFiles = peerFiles;
    this.peers = peers;
    this.configuration = () -> Optional.ofNullable(peerFiles);
  }

  /** Adds a check that throws for invalid files, and otherwise returns those for peers. */
  public void include(Supplier<Optional<PeerTls>> check) {
    configuration = check;
  }

  /** Returns this node's report, without blocking. */
  CompletionStage<RestartReport> report() {
    return unreachable()
        .thenCombine(
            files()
                .copy()
                .completeOnTimeout(
                    Files.refused(RestartReport.UNFINISHED),
                    FILES_TIMEOUT_MILLIS,
                    TimeUnit.MILLISECONDS),
            (silent, files) ->
                new RestartReport(name, silent, files.refusal(), files.now(), files.next()));
  }

  private CompletionStage<List<String>> unreachable() {
    return cluster == null
        ? CompletableFuture.completedStage(List.of())
        : cluster
            .status()
            .thenApply(
                status ->
                    status.nodes().stream()
                        .filter(node -> !node.answers())
                        .map(NodeStatus::name)
                        .toList());
  }

  /** A read can block for ever, so it has its own thread, and only one is active. */
  private synchronized CompletableFuture<Files> files() {
    if (reading.isDone()) {
      reading =
          CompletableFuture.supplyAsync(this::read, RestartCheck::startThread)
              .exceptionally(
                  failure -> Files.refused(String.valueOf(Waiting.causeOf(failure).getMessage())));
    }
    return reading;
  }

  private Files read() {
    try {
      return compare(configuration.get().orElse(null), "");
    } catch (IncompleteException e) {
      return compare(e.next, RestartReport.UNCHECKED + e.getMessage());
    }
  }

  private Files compare(@Nullable PeerTls next, String warning) {
    try {
      if (peers != null) {
        peers.checkFiles();
      }
      return new Files(warning, PeerTrust.inUse(peers), PeerTrust.read(next));
    } catch (InvalidArgumentException e) {
      if (Objects.equals(next, peerFiles)) {
        throw e;
      }
      // A start would use other files, so those are compared with the peers'.
      Trust afterRestart = PeerTrust.read(next);
      return new Files(
          RestartReport.UNCHECKED + e.getMessage(), PeerTrust.inUse(peers), afterRestart);
    }
  }

  private static void startThread(Runnable task) {
    var thread = new Thread(task, "holdfast-file-check");
    thread.setDaemon(true);
    thread.start();
  }
}
