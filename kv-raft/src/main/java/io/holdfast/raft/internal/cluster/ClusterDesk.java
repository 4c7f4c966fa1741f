package io.holdfast.raft.internal.cluster;

import io.holdfast.kv.DamagedException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.Release;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.WallTime;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.time.Clock;
import io.holdfast.raft.internal.cluster.PeerQuestion.Answer;
import io.holdfast.raft.internal.engine.Member;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Handles membership and health requests from peers. Thread-safe. */
public final class ClusterDesk {
  private static final Log logger = Log.of(ClusterDesk.class);

  private final ClusterLog log;
  private final MemberListUpdater edits;
  private final Supplier<Set<Member>> voters;
  private final Supplier<Set<Member>> coming;
  private final Clock clock;
  private final String release;
  private volatile String clients = "";

  ClusterDesk(
      ClusterLog log,
      MemberListUpdater edits,
      Supplier<Set<Member>> voters,
      Supplier<Set<Member>> coming,
      Clock clock) {
    this.clock = clock;
    this.voters = voters;
    this.coming = coming;
    this.log = log;
    this.edits = edits;
    this.release = Release.of(ClusterDesk.class).orElse("development");
  }

  /** Handles an encoded {@link PeerQuestion}. The response may be delivered on any thread. */
  public void answer(byte[] question, Consumer<byte[]> to) {
    CompletableFuture<Answer> answer;
    try {
      answer = answer(PeerQuestion.read(question));
    } catch (DamagedException e) {
      logger.warn("Received an unsupported peer request: {}", e.getMessage());
      answer =
          CompletableFuture.completedFuture(
              new Answer.Refused(true, String.valueOf(e.getMessage())));
    }
    var _ =
        answer
            .exceptionally(ClusterDesk::refusal)
            .thenAccept(each -> to.accept(PeerQuestion.encode(each)));
  }

  /** Sets the client address reported in health responses. */
  void announce(String address) {
    clients = address;
  }

  private CompletableFuture<Answer> answer(PeerQuestion question) {
    if (question instanceof PeerQuestion.LetLead lead) {
      return transferLeadership(lead.to());
    }
    if (question instanceof PeerQuestion.MayJoin join) {
      return mayJoin(join.member(), join.claim());
    }
    if (question instanceof PeerQuestion.HaveMoved moved) {
      return hasMoved(moved);
    }
    if (question instanceof PeerQuestion.GetClock) {
      return CompletableFuture.completedFuture(new Answer.Time(WallTime.of(clock.wallTime())));
    }
    if (question instanceof PeerQuestion.CheckFormat check) {
      return CompletableFuture.completedFuture(
          check.format() <= Command.CreateBucketAt.FORMAT
              ? new Answer.Done()
              : new Answer.Refused(true, "state format " + check.format() + " is not supported"));
    }
    return CompletableFuture.completedFuture(
        question instanceof PeerQuestion.GetHeap
            ? new Answer.Heap(Runtime.getRuntime().maxMemory())
            : health());
  }

  /** Updates the address of a peer that the leader may no longer be able to reach. */
  private CompletableFuture<Answer> hasMoved(PeerQuestion.HaveMoved moved) {
    var to = InetSocketAddress.createUnresolved(moved.host(), moved.port());
    return edits
        .edit(roster -> {
          ClusterNode node = roster.node(moved.member().number()).orElse(null);
          if (node == null || !node.member().equals(moved.member())) {
            throw new InvalidArgumentException(
                "cannot update the address of "
                    + log.nameOf(moved.member())
                    + ": it is not a cluster member");
          }
          return roster.moved(node.name(), to);
        })
        .thenApply(roster -> new Answer.Done());
  }

  private static Answer refusal(Throwable failure) {
    Throwable cause = Waiting.causeOf(failure);
    return new Answer.Refused(
        cause instanceof InvalidArgumentException, String.valueOf(cause.getMessage()));
  }

  Answer.Health health() {
    return new Answer.Health(
        log.term(),
        log.leads(),
        voters.get(),
        coming.get(),
        log.appliedIndex(),
        log.isReady(),
        release,
        clients,
        log.diskSpeed());
  }

  CompletableFuture<Answer> transferLeadership(Member to) {
    if (!log.leads()) {
      return refused(false, "the leader changed during the request: try again");
    }
    if (log.self().equals(to)) {
      return refused(true, "node " + log.nameOf(to) + " is already the leader");
    }
    if (!log.voters().now().contains(to)) {
      return refused(
          true, "node " + log.nameOf(to) + " cannot become leader because it is not a voter yet");
    }
    if (!log.voters().reaches(to)) {
      return refused(
          false, "node " + log.nameOf(to) + " cannot become leader because it is unreachable");
    }
    String reason = log.voters().transfer(to);
    logger.info(
        "Transferring leadership to {}{}",
        log.nameOf(to),
        reason == null ? "" : " failed: " + reason);
    return reason == null
        ? CompletableFuture.completedFuture(new Answer.Done())
        : refused(false, "could not transfer leadership to " + log.nameOf(to) + ": " + reason);
  }

  /** Binds a member to the first directory that joins as it. Idempotent (guarantee G13). */
  private CompletableFuture<Answer> mayJoin(Member member, long claim) {
    return edits
        .edit(roster -> {
          String against = roster.refusal(member);
          ClusterNode node = roster.node(member.number()).orElse(null);
          if (node != null && node.member().incarnation() > member.incarnation()) {
            throw new InvalidArgumentException(
                ("the join token is out of date because node '%s' has been healed since: start it"
                        + " with the new join token that 'holdfast cluster heal' printed")
                    .formatted(node.name()));
          }
          if (against != null || node == null || !node.member().equals(member)) {
            throw new InvalidArgumentException(
                against != null
                    ? against
                    : "the member list does not contain " + log.nameOf(member));
          }
          if (node.claim() == claim) {
            return roster;
          }
          if (node.claim() != 0) {
            throw new InvalidArgumentException(
                ("another directory has joined as node '%s' with this token: if it was lost, run"
                        + " 'holdfast cluster heal' to get a new token")
                    .formatted(node.name()));
          }
          return roster.claimed(node, claim);
        })
        .thenApply(roster -> new Answer.Done());
  }

  private static CompletableFuture<Answer> refused(boolean forGood, String reason) {
    return CompletableFuture.completedFuture(new Answer.Refused(forGood, reason));
  }
}
