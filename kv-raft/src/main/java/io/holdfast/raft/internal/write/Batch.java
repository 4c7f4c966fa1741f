package io.holdfast.raft.internal.write;

import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.log.Sender;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Commands that share one log entry. Only the thread that claims the batch from the {@link Batcher}
 * may complete them. Immutable.
 */
final class Batch {
  static final Batch EMPTY = new Batch(0, List.of(), 0);

  private final long term;
  private final List<Submission> submissions;
  private final long bytes;

  Batch(long term, List<Submission> submissions, long bytes) {
    this.term = term;
    this.submissions = submissions;
    this.bytes = bytes;
  }

  /** Returns the term in which the batch was sealed and must be appended. */
  long term() {
    return term;
  }

  List<Command> commands() {
    var commands = new ArrayList<Command>(submissions.size());
    for (Submission submission : submissions) {
      commands.add(submission.command());
    }
    return commands;
  }

  List<Submission> submissions() {
    return submissions;
  }

  int size() {
    return submissions.size();
  }

  /** Returns the number of commands that somebody awaits, and may follow with another. */
  int callers() {
    int callers = 0;
    for (Submission submission : submissions) {
      callers += submission.mayWait() ? 0 : 1;
    }
    return callers;
  }

  long bytes() {
    return bytes;
  }

  /** Returns whether the oldest command has passed its deadline. */
  boolean isOverdue(WaitLimit waitLimit) {
    return waitLimit.isExpired(submissions.get(0).deadline());
  }

  /** Returns a batch of the matching submissions. */
  Batch only(Predicate<Submission> which) {
    List<Submission> picked = submissions.stream().filter(which).toList();
    return new Batch(term, picked, picked.stream().mapToLong(Submission::bytes).sum());
  }

  /** Returns the commands that are not vital, and all that follow one of them in its chain. */
  Set<Submission> refusedByAFullDisk() {
    Set<Submission> refused = Collections.newSetFromMap(new IdentityHashMap<>());
    var broken = new HashSet<Sender>();
    for (Submission each : submissions) {
      if (!each.isVital() || (each.sender().isChain() && broken.contains(each.sender()))) {
        refused.add(each);
        broken.add(each.sender());
      }
    }
    return refused;
  }

  void complete(List<Outcome> outcomes) {
    for (int i = 0; i < submissions.size(); i++) {
      submissions.get(i).answer().complete(outcomes.get(i));
    }
  }

  void breakChains(boolean overloaded) {
    submissions.forEach(submission -> submission.sender().failed(overloaded));
  }

  /** Fails commands whose chains are broken. */
  void failDependent() {
    for (Submission each : submissions) {
      each.answer().completeExceptionally(Objects.requireNonNull(each.sender().refusal()));
    }
  }

  /** Fails all commands as definitely not applied (guarantee G6). */
  void failUnwritten(HoldfastException cause) {
    fail(() -> new UnavailableException("nothing was written: " + cause.getMessage(), cause));
  }

  /** Fails all commands as indeterminate (guarantee G6). */
  void failUnknown(HoldfastException cause) {
    fail(() -> unknown(String.valueOf(cause.getMessage()), cause));
  }

  static IndeterminateException unknown(String reason, Throwable cause) {
    return new IndeterminateException(
        "it is not known whether the write took effect: "
            + reason
            + "; read the key before retrying",
        cause);
  }

  void failOverdue() {
    fail(() ->
        new UnavailableException(
            "nothing was written: timed out waiting for a leader or its disk; try again"));
  }

  /** Creates an exception per caller, because blocking calls attach their stack traces. */
  void fail(Supplier<? extends HoldfastException> cause) {
    submissions.forEach(submission -> submission.answer().completeExceptionally(cause.get()));
  }
}
