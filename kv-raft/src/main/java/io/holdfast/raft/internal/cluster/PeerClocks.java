package io.holdfast.raft.internal.cluster;

import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.WallTime;
import io.holdfast.kv.time.Clock;
import io.holdfast.raft.internal.cluster.PeerQuestion.Answer;
import io.holdfast.raft.internal.engine.Member;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the clocks of the peers, so that a leader can tell that its own is ahead. Every node does
 * so, because a new leader needs them at once. An unreachable peer keeps its last answer.
 *
 * <p>Thread-safe, except that one task calls {@link #poll}. Readers get an immutable map.
 */
final class PeerClocks {
  static final int POLLS_PER_ANSWER = 25;

  private final Clock clock;
  private final Predicate<Member> connected;
  private final BiFunction<Member, PeerQuestion, CompletableFuture<Answer>> send;
  private final Map<Member, CompletableFuture<OptionalLong>> requests = new HashMap<>();

  /** A peer's wall clock minus this node's monotonic clock; empty if its release does not say. */
  private volatile Map<Member, OptionalLong> offsets = Map.of();

  private long polls;

  PeerClocks(
      Clock clock,
      Predicate<Member> connected,
      BiFunction<Member, PeerQuestion, CompletableFuture<Answer>> send) {
    this.clock = clock;
    this.connected = connected;
    this.send = send;
  }

  /** Sends a request to each peer that is new, has returned or is due. */
  void poll(Set<Member> peers) {
    boolean repeat = ++polls % POLLS_PER_ANSWER == 0;
    requests.keySet().retainAll(peers);
    retain(peers);
    for (Member peer : peers) {
      CompletableFuture<OptionalLong> last = requests.get(peer);
      if (last != null && !last.isDone()) {
        continue;
      }
      if (!connected.test(peer)) {
        requests.keySet().remove(peer);
      } else if (last == null || last.isCompletedExceptionally() || repeat) {
        requests.put(peer, ask(peer).thenApply(offset -> keep(peer, offset)));
      }
    }
  }

  /** Checks the format first, because an earlier release logs each request that it cannot read. */
  private CompletableFuture<OptionalLong> ask(Member peer) {
    return send.apply(peer, new PeerQuestion.CheckFormat(Command.CreateBucketAt.FORMAT))
        .thenCompose(format ->
            format instanceof Answer.Done
                ? send.apply(peer, new PeerQuestion.GetClock())
                : CompletableFuture.completedFuture(format))
        .thenApply(answer ->
            answer instanceof Answer.Time time
                ? OptionalLong.of(time.now().epochNanos() - clock.nanos())
                : OptionalLong.empty());
  }

  /** Publishes an answer as it arrives, because the writes of a first leader wait for it. */
  private synchronized OptionalLong keep(Member peer, OptionalLong offset) {
    var next = new HashMap<>(offsets);
    next.put(peer, offset);
    offsets = Map.copyOf(next);
    return offset;
  }

  private synchronized void retain(Set<Member> peers) {
    var next = new HashMap<>(offsets);
    if (next.keySet().retainAll(peers)) {
      offsets = Map.copyOf(next);
    }
  }

  /** Returns whether all peers report their clocks, and so read the format that came with that. */
  boolean allReport(Set<Member> peers) {
    Map<Member, OptionalLong> known = offsets;
    return peers.stream()
        .allMatch(peer -> known.getOrDefault(peer, OptionalLong.empty()).isPresent());
  }

  /** Returns whether a peer's last answer was that of an earlier release. */
  boolean anyIsOlder() {
    return offsets.containsValue(OptionalLong.empty());
  }

  /**
   * Returns the latest time that the clocks of a majority of the voters have reached, or null if
   * too few are known. A peer of an earlier release counts as agreeing with this node.
   */
  @Nullable WallTime majorityTime(Member self, Set<Member> voters) {
    Map<Member, OptionalLong> known = offsets;
    long own = WallTime.of(clock.wallTime()).epochNanos();
    long nanos = clock.nanos();
    long[] times = new long[voters.size()];
    int count = 0;
    for (Member voter : voters) {
      OptionalLong offset = voter.equals(self) ? OptionalLong.empty() : known.get(voter);
      if (offset != null) {
        times[count++] = offset.isPresent() ? nanos + offset.getAsLong() : own;
      }
    }
    int majority = voters.size() / 2 + 1;
    Arrays.sort(times, 0, count);
    return count < majority ? null : new WallTime(times[count - majority]);
  }
}
