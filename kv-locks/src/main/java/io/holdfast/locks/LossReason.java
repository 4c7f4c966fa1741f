package io.holdfast.locks;

import io.holdfast.kv.internal.text.DurationText;
import java.io.Serializable;
import java.time.Duration;

/** The reason why a hold was lost. A lost hold is never held again. */
public sealed interface LossReason extends Serializable {
  /** {@return a short description for logs} */
  String describe();

  /** The store expired the lease because no renewal arrived in time. */
  record Expired() implements LossReason {
    @Override
    public String describe() {
      return "the lease expired: no renewal arrived within its TTL";
    }
  }

  /**
   * The store records a different holder.
   *
   * @param owner the new holder's label
   */
  record TakenOver(String owner) implements LossReason {
    @Override
    public String describe() {
      return "the lock has another holder: " + owner;
    }
  }

  /**
   * The holder was evicted, or its lock or lease was deleted.
   *
   * @param by the evictor's label, or an empty string if unknown
   */
  record Forced(String by) implements LossReason {
    /** Creates the reason for an unknown evictor. */
    public Forced() {
      this("");
    }

    @Override
    public String describe() {
      return by.isEmpty()
          ? "the lock or its lease was forcibly removed"
          : "the holder was evicted by " + by;
    }
  }

  /**
   * No renewal was confirmed before the local deadline, so the store may soon grant the lock to
   * another client.
   *
   * @param silence the time from sending the last confirmed renewal to the deadline
   */
  record UnreachablePastDeadline(Duration silence) implements LossReason {
    @Override
    public String describe() {
      return "no lease renewal was confirmed for " + DurationText.display(silence);
    }
  }

  /**
   * The hold reached its maximum time; see {@link Mutex#atMost}.
   *
   * @param longest the maximum hold time
   */
  record TimeUp(Duration longest) implements LossReason {
    @Override
    public String describe() {
      return "it reached its maximum hold time of " + DurationText.of(longest);
    }
  }

  /** The {@link Locks} client was closed. */
  record Closed() implements LossReason {
    @Override
    public String describe() {
      return "the lock client was closed";
    }
  }
}
