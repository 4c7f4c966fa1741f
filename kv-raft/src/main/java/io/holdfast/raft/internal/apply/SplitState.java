package io.holdfast.raft.internal.apply;

import io.holdfast.kv.DamagedException;
import io.holdfast.kv.HoldfastException;
import io.holdfast.raft.internal.apply.StateCheckpoints.Checkpoint;
import io.holdfast.raft.internal.apply.StateComparison.PeerSender;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.PeerAnswer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Stops all voters when no state has a majority (guarantee G7). It waits while they run different
 * releases, whose hashes may differ for that reason alone. Thread-safe.
 */
final class SplitState {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);
  private static final int MAX_NOTICES = 3;

  private final Member self;
  private final PeerSender peers;
  private final Function<Set<Member>, CompletableFuture<Boolean>> oneRelease;
  private final Consumer<? super HoldfastException> stop;
  private final AtomicBoolean running = new AtomicBoolean();

  SplitState(
      Member self,
      PeerSender peers,
      Function<Set<Member>, CompletableFuture<Boolean>> oneRelease,
      Consumer<? super HoldfastException> stop) {
    this.self = self;
    this.peers = peers;
    this.oneRelease = oneRelease;
    this.stop = stop;
  }

  /** Stops the other voters and then this one, if all run one release. May be called repeatedly. */
  void stopAll(Checkpoint at, Set<Member> voters) {
    if (!running.compareAndSet(false, true)) {
      return;
    }
    var _ =
        oneRelease
            .apply(voters)
            .thenCompose(same ->
                same
                    ? notifyPeers(at, voters).thenRun(() -> stopThisNode(at.index()))
                    : CompletableFuture.completedFuture(null))
            .whenComplete((done, failure) -> running.set(false));
  }

  void stopThisNode(long index) {
    stop.accept(
        new DamagedException(
            ("the states of the nodes differ at log entry %s, and no majority agrees; stopping to"
                    + " avoid serving wrong data. Keep copies of all directories, and run 'holdfast"
                    + " recover' on the one whose data you want to keep, or restore a backup")
                .formatted(index)));
  }

  private CompletableFuture<Void> notifyPeers(Checkpoint at, Set<Member> voters) {
    byte[] notice = new StateHashRequest.NoMajority(at.index(), at.form()).encode();
    return CompletableFuture.allOf(
        voters.stream()
            .filter(voter -> !voter.equals(self))
            .map(peer -> new Notice(peer, notice).send())
            .toArray(CompletableFuture<?>[]::new));
  }

  /** The notice to one peer, which may well stop before it answers. */
  private final class Notice implements PeerAnswer {
    private final Member peer;
    private final byte[] request;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** Each attempt follows the end of the one before. */
    private int attempts;

    Notice(Member peer, byte[] request) {
      this.peer = peer;
      this.request = request;
    }

    CompletableFuture<Void> send() {
      if (++attempts > MAX_NOTICES) {
        ended.complete(null);
      } else {
        peers.ask(peer, request, REQUEST_TIMEOUT, this);
      }
      return ended;
    }

    @Override
    public void answered(byte[] answer) {
      ended.complete(null);
    }

    @Override
    public void notSent(String reason) {
      lost(reason);
    }

    @Override
    public void lost(String reason) {
      var _ = send();
    }
  }
}
