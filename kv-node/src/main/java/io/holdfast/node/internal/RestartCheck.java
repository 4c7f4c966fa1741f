package io.holdfast.node.internal;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.cluster.ClusterStatus.NodeStatus;
import io.holdfast.kv.internal.cluster.RestartReport;
import io.holdfast.kv.internal.cluster.RestartReport.Trust;
import io.holdfast.node.internal.FileVerdict.Severity;
import io.holdfast.raft.PeerTls;
import io.holdfast.raft.internal.link.LinkTls;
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

  /** {@code now} is the trust in use, and {@code next} that after a restart. */
  private record Files(FileVerdict verdict, Trust now, Trust next) {
    /** Reports no certificates, so that the node is not compared with its peers. */
    Files(FileVerdict verdict) {
      this(verdict, Trust.NONE, Trust.NONE);
    }
  }

  private final String name;
  private final @Nullable ClusterControl cluster;
  private final @Nullable PeerTls peerFiles;
  private final @Nullable LinkTls peers;
  private volatile FileVerdict.Source configuration;
  private CompletableFuture<Files> reading =
      CompletableFuture.completedFuture(new Files(FileVerdict.valid(null)));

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
    this.configuration = () -> FileVerdict.valid(peerFiles);
  }

  /**
   * Sets the check of the configuration, which throws or returns the next start's peer TLS files.
   */
  public void include(Supplier<Optional<PeerTls>> check) {
    configuration =
        check instanceof FileVerdict.Source source
            ? source
            : () -> FileVerdict.valid(check.get().orElse(null));
  }

  /** Returns this node's report, without blocking. */
  CompletionStage<RestartReport> report() {
    var files =
        files()
            .thenApply(Optional::of)
            .completeOnTimeout(Optional.empty(), FILES_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    return unreachable().thenCombine(files, this::toWire);
  }

  private RestartReport toWire(List<String> silent, Optional<Files> read) {
    if (read.isEmpty()) {
      return new RestartReport(name, silent, RestartReport.UNFINISHED, Trust.NONE, Trust.NONE);
    }
    Files files = read.get();
    String prefix = files.verdict.severity() == Severity.WARNING ? RestartReport.UNCHECKED : "";
    return new RestartReport(name, silent, prefix + files.verdict.reason(), files.now, files.next);
  }

  private CompletionStage<List<String>> unreachable() {
    return cluster == null
        ? CompletableFuture.completedStage(List.of())
        : cluster
            .status()
            .thenApply(status ->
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
              .exceptionally(failure -> new Files(FileVerdict.error(Waiting.causeOf(failure))));
    }
    return reading;
  }

  private Files read() {
    FileVerdict verdict = configuration.check();
    if (verdict.severity() == Severity.ERROR) {
      return new Files(verdict);
    }
    try {
      if (peers != null) {
        peers.checkFiles();
      }
    } catch (InvalidArgumentException e) {
      if (Objects.equals(verdict.next(), peerFiles)) {
        return new Files(FileVerdict.error(e));
      }
      // A start would use other files than these.
      verdict = new FileVerdict(Severity.WARNING, String.valueOf(e.getMessage()), verdict.next());
    }
    return new Files(verdict, PeerTrust.inUse(peers), PeerTrust.read(verdict.next()));
  }

  private static void startThread(Runnable task) {
    var thread = new Thread(task, "holdfast-file-check");
    thread.setDaemon(true);
    thread.start();
  }
}
