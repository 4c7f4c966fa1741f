package io.holdfast.node.internal;

import io.holdfast.kv.internal.cluster.ClusterLink;
import io.holdfast.kv.internal.cluster.NodeFinding;
import io.holdfast.kv.internal.engine.log.LogClock;
import io.holdfast.kv.internal.engine.table.StoreView;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.time.Repeating;
import io.holdfast.kv.time.Scheduler;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Observes the conditions that only this node can report. Thread-safe. */
public final class NodeFindings {
  private static final Log logger = Log.of(NodeFindings.class);
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final String name;
  private final StoreView store;
  private final @Nullable ClusterLink link;
  private final NodeCertificates certificates;
  private final Scheduler scheduler;

  /** Used only by the periodic check. */
  private boolean warned;

  /** {@code link} is null for a standalone server. */
  public NodeFindings(
      String name,
      StoreView store,
      @Nullable ClusterLink link,
      NodeCertificates certificates,
      Scheduler scheduler) {
    this.name = name;
    this.store = store;
    this.link = link;
    this.certificates = certificates;
    this.scheduler = scheduler;
  }

  /** Checks the store's time until the scheduler is closed. */
  public void start() {
    new Repeating("check the store's time", scheduler, INTERVAL, this::warnOnce)
        .startWithRecovery();
  }

  List<NodeFinding> current() {
    var found = new ArrayList<NodeFinding>();
    List<String> others = link == null ? List.of() : link.otherClusters();
    if (!others.isEmpty()) {
      found.add(new NodeFinding(name, NodeFinding.OTHER_CLUSTER, String.join(", ", others)));
    }
    String leader = link == null ? "" : link.activeLeader();
    if (!leader.isEmpty()) {
      found.add(new NodeFinding(name, NodeFinding.ACTIVE_LEADER, leader));
    }
    timeAhead().ifPresent(text -> found.add(new NodeFinding(name, NodeFinding.TIME_AHEAD, text)));
    if (certificates.awaitsReload()) {
      found.add(
          new NodeFinding(
              name,
              NodeFinding.RELOAD_PENDING,
              "The certificate of " + name + " " + NodeCertificates.RELOAD));
    }
    return found;
  }

  private void warnOnce() {
    Optional<String> ahead = timeAhead();
    if (!warned && ahead.isPresent()) {
      warned = true;
      logger.warn("{}", ahead.get());
    }
  }

  private Optional<String> timeAhead() {
    Instant time = store.time();
    Instant now = scheduler.clock().wallTime();
    if (!time.isAfter(now.plus(LogClock.MAX_LEAD))
        || (link != null && !link.leader().equals(link.self()))) {
      return Optional.empty();
    }
    String tokens =
        store.lastIncarnation() > now.plus(LogClock.MAX_LEAD).toEpochMilli()
            ? "A bucket has taken its fencing tokens from such a time, so pass --token-floor at any"
                + " restore or recovery"
            : "A restore or recovery of the present data asks for --token-floor";
    return Optional.of(
        ("The store's time, %s, is ahead of the leader's clock, %s: a clock was ahead, or this one"
                + " is behind. Until then, new entries carry that time, which misleads compaction by"
                + " age, 'kv copy' with a TTL and the report of long-held locks. %s")
            .formatted(
                time.truncatedTo(ChronoUnit.SECONDS), now.truncatedTo(ChronoUnit.SECONDS), tokens));
  }
}
