package io.holdfast.raft;

import java.util.function.Function;
import io.holdfast.kv.DamagedException;
import io.holdfast.kv.HoldfastException;
import io.holdfast.raft.StateCheckpoints.Checkpoint;
import io.holdfast.raft.engine.Member;
import io.holdfast.raft.engine.PeerAnswer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects diverged replicas by comparing state hashes (guarantee G7). The leader collects the hashes and notifies any node that differs from the majority; that node verifies the difference and stops. If there is no majority, the error is only logged. <p>Thread-safe. Requests and the stop callback run outside the monitor.
 */
final class StateComparison {
  private static final Logger logger = LoggerFactory.getLogger(StateComparison.class);
  private static final Duration ASK_TIMEOUT = Duration.ofSeconds(2);

  /**
 * Sends a request to a peer.
 */
  @FunctionalInterface
  interface Asking {
    void ask(Member peer, byte[] question, Duration timeout, PeerAnswer answer);
  }

  private final Member self; private final Function<Member, String> names;
  private final StateCheckpoints checkpoints;
  private final Asking asking;
  private final Consumer<? super HoldfastException> stop;
  private final StorageListener listener;

  private @Nullable Checkpoint compared;
  private final Map<Member, Long> hashes = new HashMap<>();
  private final Set<Member> asked = new HashSet<>();
  private final Set<Member> told = new HashSet<>();
  private boolean over;

  /**
 * Creates a comparison that calls {@code stop} if this node has diverged.
 */
  StateComparison(Member self, Function<Member, String> names,
      StateCheckpoints checkpoints,
      Asking asking,
      Consumer<? super HoldfastException> stop,
      StorageListener listener) {
    this.self = self; this.names = names;
    this.checkpoints = checkpoints;
    this.asking = asking;
    this.stop = stop;
    this.listener = listener;
  }

  /**
 * Requests missing hashes. The leader calls this periodically.
 */
  void look(Set<Member> voters) {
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
        told.clear();
        over = false;
        hashes.put(self, mine.hash());
      }
      next.removeAll(hashes.keySet());
      next.removeAll(asked);
      asked.addAll(next);
    }
    byte[] question = new StateQuestion.WhatIs(mine.index(), mine.form()).encode();
    for (Member peer : next) {
      asking.ask(peer, question, ASK_TIMEOUT, new Told(peer, mine, Set.copyOf(voters)));
    }
  }

  /**
 * Handles one peer's hash response.
 */
  private final class Told implements PeerAnswer {
    private final Member peer;
    private final Checkpoint mine;
    private final Set<Member> voters;

    Told(Member peer, Checkpoint mine, Set<Member> voters) {
      this.peer = peer;
      this.mine = mine;
      this.voters = voters;
    }

    @Override
    public void answered(byte[] bytes) {
      StateQuestion.Answer answer;
      try {
        answer = StateQuestion.Answer.read(bytes);
      } catch (DamagedException e) {
        logger.debug("Node {} does not support state comparison", names.apply(peer), e);
        return; // An older release; skip it for this checkpoint.
      }
      note(peer, mine, answer, voters);
    }

    @Override
    public void notSent(String why) {
      askAgain(peer, mine);
    }

    @Override
    public void lost(String why) {
      askAgain(peer, mine);
    }
  }

  private synchronized void askAgain(Member peer, Checkpoint about) {
    if (about.equals(compared)) {
      asked.remove(peer);
    }
  }

  private void note(
      Member peer, Checkpoint about, StateQuestion.Answer answer, Set<Member> voters) {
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
      differing.removeAll(told);
      told.addAll(majority.isPresent() ? differing : Set.of());
      say(about, majority, voters);
    }
    if (majority.isPresent()) {
      differing.forEach(each -> tell(each, about, majority.get()));
    }
  }

  private Optional<Long> majority(int voters) {
    return hashes.values().stream()
        .filter(hash -> hashes.values().stream().filter(hash::equals).count() * 2 > voters)
        .findFirst();
  }

  private void say(Checkpoint about, Optional<Long> majority, Set<Member> voters) {
    if (over || !hashes.keySet().containsAll(voters)) {
      return;
    }
    over = true;
    listener.statesCompared(about.index(), new HashSet<>(hashes.values()).size() == 1);
    if (majority.isEmpty()) {
      logger.error(
          "Replicas have diverged at log index {}, and no majority agrees: {}",
          about.index(), hashes.entrySet().stream().map(each -> names.apply(each.getKey()) + "=" + each.getValue()).toList());
    }
  }

  private void tell(Member peer, Checkpoint about, long hash) {
    logger.error(
        "Node {} has diverged from the majority at log index {}", names.apply(peer), about.index());
    var question = new StateQuestion.MajorityHas(about.index(), about.form(), hash);
    if (peer.equals(self)) {
      answer(question);
    } else {
      asking.ask(peer, question.encode(), ASK_TIMEOUT, new Heard(names.apply(peer)));
    }
  }

  private record Heard(String peer) implements PeerAnswer {
    @Override
    public void answered(byte[] answer) {}

    @Override
    public void notSent(String why) {
      logger.warn("Could not notify node {} that its state has diverged: {}", peer, why);
    }

    @Override
    public void lost(String why) {
      logger.warn("Node {} did not acknowledge that its state has diverged: {}", peer, why);
    }
  }

  /**
 * Returns this node's hash, and stops the node if the request shows that it has diverged.
 */
  StateQuestion.Answer answer(StateQuestion question) {
    Optional<Checkpoint> mine = checkpoints.at(question.index(), question.form());
    if (mine.isEmpty()) {
      return StateQuestion.Answer.UNKNOWN;
    }
    if (question instanceof StateQuestion.MajorityHas majority
        && majority.hash() != mine.get().hash()) {
      stop.accept(
          new DamagedException(
              ("the state of this node at log entry %d differs from that of a majority of the " + "cluster; stopping to avoid serving wrong data. Keep its directory for " + "diagnosis and replace the node")
                  .formatted(question.index())));
    }
    return new StateQuestion.Answer(true, mine.get().hash());
  }
}
