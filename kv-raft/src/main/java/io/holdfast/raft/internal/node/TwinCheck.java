package io.holdfast.raft.internal.node;

import io.holdfast.kv.internal.logging.LogLimit;
import io.holdfast.kv.time.Clock;
import io.holdfast.raft.internal.cluster.ClusterNode;
import io.holdfast.raft.internal.cluster.Roster;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reports another process that runs as this node. It stops neither, because it cannot tell which
 * one the operator wants. Thread-safe, but calls to {@link #poll} must not overlap.
 *
 * <p>Only a node changes its own address, so a change that an up-to-date node sees proves a twin.
 * An earlier change may be this node's own abandoned move, so the other address must confirm it.
 */
public final class TwinCheck {
  /** What the check needs from its node. No method blocks. */
  interface Node {
    Roster roster();

    String clusterId();

    boolean isReady();

    boolean reaches(ClusterNode peer);

    CompletableFuture<Void> readBarrier();

    /**
     * Completes with the {@link PeerView#text} at the address of {@code node}, or an empty string.
     */
    CompletableFuture<String> inquire(ClusterNode node);
  }

  /** Longer than an election, during which every node is unready. */
  private static final Duration INQUIRY_INTERVAL = Duration.ofSeconds(5);

  private final ClusterNode self;
  private final Node node;
  private final Clock clock;
  private final Consumer<String> errors;
  private final LogLimit reports;
  private final AtomicReference<@Nullable ClusterNode> unconfirmed = new AtomicReference<>();
  private volatile boolean caughtUp;

  // Confined to poll.
  private CompletableFuture<?> barrier = CompletableFuture.completedFuture(true);
  private CompletableFuture<?> inquiry = CompletableFuture.completedFuture(true);
  private long nextInquiryNanos;

  /** {@code self} has the address that this process listens on. */
  TwinCheck(ClusterNode self, Node node, Clock clock, Consumer<String> errors) {
    this.self = self;
    this.node = node;
    this.clock = clock;
    this.errors = errors;
    this.reports = LogLimit.oncePerMinute(clock::nanos);
    this.nextInquiryNanos = clock.nanos() + INQUIRY_INTERVAL.toNanos();
  }

  /** Returns the entry for the same incarnation of {@code self} at another address, or null. */
  public static @Nullable ClusterNode listedElsewhere(ClusterNode self, Roster roster) {
    return roster
        .node(self.member().number())
        .filter(listed -> listed.member().equals(self.member()))
        .filter(listed -> !listed.address().equals(self.address()))
        .orElse(null);
  }

  /** Handles a new member list. */
  void changed(Roster before, Roster after) {
    ClusterNode other = listedElsewhere(self, after);
    if (other == null || listedElsewhere(self, before) != null) {
      return;
    }
    if (caughtUp && before.version() > 0) {
      report(other);
    } else {
      unconfirmed.set(other);
    }
  }

  void poll() {
    boolean ready = node.isReady();
    if (ready) {
      nextInquiryNanos = clock.nanos() + INQUIRY_INTERVAL.toNanos();
      if (!caughtUp && barrier.isDone()) {
        barrier = node.readBarrier().thenRun(() -> caughtUp = true);
      }
    }
    if (!inquiry.isDone()) {
      return;
    }
    ClusterNode other = unconfirmed.getAndSet(null);
    if (other != null) {
      inquiry = confirm(other);
    } else if (!ready && clock.nanos() - nextInquiryNanos >= 0) {
      nextInquiryNanos = clock.nanos() + INQUIRY_INTERVAL.toNanos();
      inquiry = askPeers();
    }
  }

  /** The leader sends the member list to one process only, so the other has to ask for it. */
  private CompletableFuture<Void> askPeers() {
    Roster roster = node.roster();
    boolean moving = listedElsewhere(self, roster) != null;
    return CompletableFuture.allOf(
        roster.nodes().stream()
            .filter(peer -> !moving && peer.member().number() != self.member().number())
            .filter(node::reaches)
            .map(peer -> ask(peer, this::compare))
            .toArray(CompletableFuture<?>[]::new));
  }

  private void compare(PeerView view) {
    ClusterNode other = listedElsewhere(self, view.roster());
    if (other != null) {
      unconfirmed.set(other);
    }
  }

  private CompletableFuture<Void> confirm(ClusterNode other) {
    return ask(
        other,
        view -> {
          // Under another name of its port, this process would answer with its own address.
          if (view.node().member().equals(self.member())
              && view.node().address().equals(other.address())) {
            report(other);
          }
        });
  }

  private CompletableFuture<Void> ask(ClusterNode at, Consumer<PeerView> ofThisCluster) {
    return node.inquire(at)
        .thenAccept(text -> {
          PeerView view = PeerView.parse(text);
          if (view != null && view.cluster().equals(node.clusterId())) {
            ofThisCluster.accept(view);
          }
        });
  }

  private void report(ClusterNode other) {
    if (reports.tryAcquire()) {
      errors.accept(
          ("Two processes run as node '%s': the member list has changed from this one's address, %s,"
                  + " to %s. Both can vote, so writes can be lost. Stop the one that you do not want and"
                  + " its supervisor. Once 'holdfast cluster status' shows the other's address, heal"
                  + " the node with 'holdfast cluster heal %1$s'")
              .formatted(self.name(), self.address(), other.address()));
    }
  }
}
