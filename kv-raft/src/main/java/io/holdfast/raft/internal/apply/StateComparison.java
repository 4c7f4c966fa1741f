package io.holdfast.raft.internal.apply;

import io.holdfast.kv.DamagedException;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.raft.internal.apply.StateCheckpoints.Checkpoint;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.PeerAnswer;
import io.holdfast.raft.internal.listener.StorageListener;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Detects diverged replicas by comparing state hashes (guarantee G7). The leader collects the
 * hashes and notifies any node that differs from the majority; that node verifies the difference
 * and stops. If there is no majority, {@link SplitState} stops all nodes.
 *
 * <p>Thread-safe. Requests and the stop callback run outside the monitor.
 */
public final class StateComparison {
  private static final Log logger = Log.of(StateComparison.class);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

  /** Sends a request to a peer. */
  @FunctionalInterface
  public interface PeerSender {
    void ask(Member peer, byte[] question, Duration timeout, PeerAnswer answer);
  }

  private final Member self;
  private final Function<Member, String> names;
  private final StateCheckpoints checkpoints;
  private final PeerSender peerClient;
  private final Consumer<? super HoldfastException> stop;
  private final StorageListener listener;
  private final SplitState split;

  private @Nullable Checkpoint compared;
  private final Map<Member, Long> hashes = new HashMap<>();
  private final Set<Member> asked = new HashSet<>();
  private final Set<Member> notified = new HashSet<>();
  private boolean over;

  /**
   * Creates a comparison that calls {@code stop} if this node has diverged.
   *
   * @param oneRelease finds out whether all the given voters run this node's release
   */
  public StateComparison(
      Member self,
      Function<Member, String> names,
      StateCheckpoints checkpoints,
      PeerSender peerClient,
      Function<Set<Member>, CompletableFuture<Boolean>> oneRelease,
      Consumer<? super HoldfastException> stop,
      StorageListener listener) {
    this.self = self;
    this.names = names;
    this.checkpoints = checkpoints;
    this.peerClient = peerClient;
    this.stop = stop;
    this.listener = listener;
    this.split = new SplitState(self, peerClient, oneRelease, stop);
  }

  /** Requests missing hashes. The leader calls this periodically. */
  public void poll(Set<Member> voters) {
    Optional<Checkpoint> newest = checkpoints.newest();
    if (newest.isEmpty() || !voters.contains(self)) {
      return;
    }
    Checkpoint mine = newest.get();
    Set<Member> next = new HashSet<>(voters);
    synchronized (this) {
      if (!mine.equals(compared)) {
        compared = mine;
        hashes.clear();
        asked.clear();
        notified.clear();
        over = false;
        hashes.put(self, mine.hash());
      }
      next.removeAll(hashes.keySet());
      next.removeAll(asked);
      asked.addAll(next);
    }
    byte[] question = new StateHashRequest.GetHash(mine.index(), mine.form()).encode();
    for (Member peer : next) {
      peerClient.ask(
          peer, question, REQUEST_TIMEOUT, new HashCallback(peer, mine, Set.copyOf(voters)));
    }
    stopIfSplit(mine, voters);
  }

  private void stopIfSplit(Checkpoint about, Set<Member> voters) {
    boolean isSplit;
    synchronized (this) {
      isSplit =
          about.equals(compared)
              && hashes.keySet().equals(voters)
              && majority(voters.size()).isEmpty();
    }
    if (isSplit) {
      split.stopAll(about, Set.copyOf(voters));
    }
  }

  /** Handles one peer's hash response. */
  private final class HashCallback implements PeerAnswer {
    private final Member peer;
    private final Checkpoint mine;
    private final Set<Member> voters;

    HashCallback(Member peer, Checkpoint mine, Set<Member> voters) {
      this.peer = peer;
      this.mine = mine;
      this.voters = voters;
    }

    @Override
    public void answered(byte[] bytes) {
      StateHashRequest.Response answer;
      try {
        answer = StateHashRequest.Response.read(bytes);
      } catch (DamagedException e) {
        logger.debug("Node {} does not support state comparison", names.apply(peer), e);
        return; // An older release; skip it for this checkpoint.
      }
      recordHash(peer, mine, answer, voters);
      stopIfSplit(mine, voters);
    }

    @Override
    public void notSent(String reason) {
      allowRetry(peer, mine);
    }

    @Override
    public void lost(String reason) {
      allowRetry(peer, mine);
    }
  }

  private synchronized void allowRetry(Member peer, Checkpoint about) {
    if (about.equals(compared)) {
      asked.remove(peer);
    }
  }

  private void recordHash(
      Member peer, Checkpoint about, StateHashRequest.Response answer, Set<Member> voters) {
    Set<Member> differing;
    Optional<Long> majority;
    synchronized (this) {
      if (!about.equals(compared)) {
        return;
      }
      if (!answer.known()) {
        asked.remove(peer); // It may be lagging, so ask again later.
        return;
      }
      hashes.put(peer, answer.hash());
      majority = majority(voters.size());
      differing = new HashSet<>(hashes.keySet());
      majority.ifPresent(right -> differing.removeIf(each -> right.equals(hashes.get(each))));
      differing.removeAll(notified);
      notified.addAll(majority.isPresent() ? differing : Set.of());
      report(about, majority, voters);
    }
    if (majority.isPresent()) {
      differing.forEach(each -> notifyDiverged(each, about, majority.get()));
    }
  }

  private Optional<Long> majority(int voters) {
    return hashes.values().stream()
        .filter(hash -> hashes.values().stream().filter(hash::equals).count() * 2 > voters)
        .findFirst();
  }

  private void report(Checkpoint about, Optional<Long> majority, Set<Member> voters) {
    if (over || !hashes.keySet().containsAll(voters)) {
      return;
    }
    over = true;
    listener.statesCompared(about.index(), new HashSet<>(hashes.values()).size() == 1);
    if (majority.isEmpty()) {
      logger.error(
          "Replicas have diverged at log index {}, and no majority agrees: {}",
          about.index(),
          hashes.entrySet().stream()
              .map(each -> names.apply(each.getKey()) + "=" + each.getValue())
              .toList());
    }
  }

  private void notifyDiverged(Member peer, Checkpoint about, long hash) {
    logger.error(
        "Node {} has diverged from the majority at log index {}", names.apply(peer), about.index());
    var question = new StateHashRequest.MajorityHash(about.index(), about.form(), hash);
    if (peer.equals(self)) {
      answer(question);
    } else {
      peerClient.ask(
          peer, question.encode(), REQUEST_TIMEOUT, new DivergenceCallback(names.apply(peer)));
    }
  }

  private record DivergenceCallback(String peer) implements PeerAnswer {
    @Override
    public void answered(byte[] answer) {}

    @Override
    public void notSent(String reason) {
      logger.warn("Could not notify node {} that its state has diverged: {}", peer, reason);
    }

    @Override
    public void lost(String reason) {
      logger.warn("Node {} did not acknowledge that its state has diverged: {}", peer, reason);
    }
  }

  /** Returns this node's hash, and stops the node if the request shows that it has diverged. */
  public StateHashRequest.Response answer(StateHashRequest question) {
    if (question instanceof StateHashRequest.NoMajority) {
      split.stopThisNode(question.index());
    }
    Optional<Checkpoint> mine = checkpoints.at(question.index(), question.form());
    if (mine.isEmpty()) {
      return StateHashRequest.Response.UNKNOWN;
    }
    if (question instanceof StateHashRequest.MajorityHash majority
        && majority.hash() != mine.get().hash()) {
      stop.accept(
          new DamagedException(
              ("the state of this node at log entry %s differs from that of a majority of the "
                      + "cluster; stopping to avoid serving wrong data. Keep its directory for "
                      + "diagnosis and replace the node")
                  .formatted(question.index())));
    }
    return new StateHashRequest.Response(true, mine.get().hash());
  }
}
