package io.holdfast.raft.internal.cluster;

import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.Voters;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles the Raft configuration with the member list, one step at a time. The leader changes
 * voters, and each node updates its own address. A new leader resumes unfinished work. Calls to
 * {@link #poll} must not overlap.
 */
final class Reconciler {
  private static final Log logger = Log.of(Reconciler.class);

  private static final int IDLE_POLLS = 8;

  private final AddressBook book;
  private final ClusterLog log;
  private final MemberListUpdater edits;
  private final PeerClient peerClient;
  private final @Nullable InetSocketAddress ownAddress;
  private final AtomicBoolean busy = new AtomicBoolean();
  private volatile String lastFailure = "";
  private long lastApplied;
  private int idlePolls;

  /** The previous voters, while a change may be in progress. */
  private volatile Set<Member> before = Set.of();

  /** The target voters of the change in progress. */
  private volatile Set<Member> coming = Set.of();

  /**
   * Creates a reconciler.
   *
   * @param ownAddress the configured peer address, or null to use the member list
   */
  Reconciler(
      AddressBook book,
      ClusterLog log,
      MemberListUpdater edits,
      PeerClient peerClient,
      @Nullable InetSocketAddress ownAddress) {
    this.book = book;
    this.log = log;
    this.edits = edits;
    this.peerClient = peerClient;
    this.ownAddress = ownAddress;
  }

  /**
   * Returns all voters, or an empty set if not leader. During joint consensus JRaft reports only
   * the new voters, so this adds the old ones, even if a previous leader started the change.
   */
  Set<Member> voters() {
    Set<Member> now = log.voters().now();
    if (now.isEmpty()) {
      return now;
    }
    var all = new HashSet<>(now);
    all.addAll(before);
    all.addAll(book.voters());
    return all;
  }

  Set<Member> coming() {
    return coming;
  }

  /** Starts the next step unless one is running. Never blocks. */
  void poll() {
    if (!busy.compareAndSet(false, true)) {
      writeIfIdle();
      return;
    }
    boolean begun = false;
    try {
      begun = begin();
    } finally {
      if (!begun) {
        busy.set(false);
      }
    }
  }

  /**
   * JRaft notices that a node has caught up only when that node acknowledges an entry, and misses
   * an acknowledgment between two rounds. An idle cluster would then wait for ever.
   */
  private void writeIfIdle() {
    long applied = log.appliedIndex();
    idlePolls = applied == lastApplied ? idlePolls + 1 : 0;
    lastApplied = applied;
    if (idlePolls == IDLE_POLLS && !before.containsAll(coming)) {
      idlePolls = 0;
      var _ = log.submit(Command.Expire.in(log.term()));
    }
  }

  /** Returns whether a step was started that will reset {@link #busy}. */
  private boolean begin() {
    Roster roster = book.roster();
    if (log.leads()) {
      return roster.version() == 0
          ? track(edits.read(), "write the initial member list")
          : changeVoters(roster);
    }
    return moveSelf(roster);
  }

  private boolean changeVoters(Roster roster) {
    Voters voters = log.voters();
    Set<Member> now = voters.now();
    if (now.isEmpty()) {
      return false;
    }
    before = Set.of(); // no local change is in progress
    Set<Member> next =
        VoterPlanner.next(
            now, roster.members(), each -> each.equals(log.self()) || voters.reaches(each));
    if (next.equals(now)) {
      return moveSelf(roster);
    }
    if (!next.contains(log.self())) {
      transferLeadership(voters, next);
      return false;
    }
    coming = next;
    if (book.roster().version() != roster.version()) {
      // A concurrent removal may already have been reported as complete.
      coming = Set.of();
      return false;
    }
    logger.info("Changing voters from {} to {}", names(now), names(next));
    before = now;
    voters.change(
        next,
        reason -> {
          if (reason == null) {
            lastFailure = "";
            logger.info("The voters are {}", names(next));
          } else {
            logFailure("change the voters to " + names(next), reason);
          }
          coming = Set.of();
          busy.set(false);
        });
    return true;
  }

  /** Transfers leadership so that the next leader can remove this node. */
  private void transferLeadership(Voters voters, Set<Member> next) {
    next.stream()
        .filter(voters::reaches)
        .min(Comparator.comparingInt(Member::number))
        .ifPresent(successor -> {
          logger.info(
              "Transferring leadership to {} before leaving the cluster", log.nameOf(successor));
          String reason = voters.transfer(successor);
          if (reason != null) {
            logFailure("make " + log.nameOf(successor) + " the leader", reason);
          }
        });
  }

  private boolean moveSelf(Roster roster) {
    InetSocketAddress own = ownAddress;
    Optional<ClusterNode> listed = roster.node(log.self().number());
    if (own == null || listed.isEmpty() || !listed.get().member().equals(log.self())) {
      return false;
    }
    ClusterNode moved = listed.get().moved(own);
    if (moved.isAt(listed.get())) {
      return false;
    }
    CompletableFuture<?> update =
        log.leads()
            ? edits.edit(now -> now.moved(moved.name(), own))
            : notifyAnyPeer(
                roster, new PeerQuestion.HaveMoved(log.self(), moved.host(), moved.port()));
    return track(update, "publish this node's new address");
  }

  /**
   * Notifies any reachable peer. The leader may be unknown, since it still uses the old address.
   */
  private CompletableFuture<?> notifyAnyPeer(Roster roster, PeerQuestion news) {
    return roster.members().stream()
        .filter(each -> !each.equals(log.self()) && log.voters().reaches(each))
        .findAny()
        .map(each -> peerClient.send(each, news).thenAccept(Reconciler::requireDone))
        .orElseGet(() ->
            CompletableFuture.failedFuture(
                new UnavailableException("no other node can be reached")));
  }

  private static void requireDone(PeerQuestion.Answer answer) {
    if (answer instanceof PeerQuestion.Answer.Refused refused) {
      throw new UnavailableException(refused.why());
    }
  }

  private boolean track(CompletableFuture<?> step, String what) {
    var _ =
        step.handle((done, failure) -> {
          if (failure != null) {
            logFailure(what, String.valueOf(failure.getMessage()));
          }
          busy.set(false);
          return done;
        });
    return true;
  }

  /** Logs a failure unless it repeats the previous one. */
  private void logFailure(String what, String reason) {
    String both = what + ": " + reason;
    if (!both.equals(lastFailure)) {
      lastFailure = both;
      logger.warn("Could not {}; still trying", both);
    }
  }

  private List<String> names(Set<Member> members) {
    return members.stream().map(log::nameOf).sorted().toList();
  }
}
