package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketSource;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.command.Refusal;
import io.holdfast.kv.internal.engine.table.SourcePosition;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Tracks how far a bucket has copied each source. A copy is accepted only if it starts at the
 * current position, so concurrent or repeated copies cannot duplicate or skip entries.
 */
final class SourcePositions {
  private final BucketState bucket;
  private final TreeMap<String, SourcePosition> positions = new TreeMap<>();

  SourcePositions(BucketState bucket) {
    this.bucket = bucket;
  }

  /** Returns the positions by source ID, omitting sources that were never copied. */
  SortedMap<String, SourcePosition> capture() {
    return new TreeMap<>(positions);
  }

  void restore(Map<String, SourcePosition> captured) {
    positions.putAll(captured);
    publish();
  }

  /** Drops the positions of sources that are no longer configured. */
  void reconfigure(BucketConfig config) {
    positions
        .keySet()
        .retainAll(config.sources().stream().map(BucketSource::id).collect(Collectors.toSet()));
    publish();
  }

  Outcome copy(Command.Copy copy, ApplyTime now) {
    String source = copy.source();
    boolean known = bucket.config().sources().stream().anyMatch(one -> one.id().equals(source));
    long position =
        known
            ? positions.getOrDefault(source, SourcePosition.NONE).revisionIn(copy.incarnation())
            : -1;
    if (position != copy.after() || copy.upTo() <= position) {
      return new Outcome.Refused(
          new Refusal(Refusal.Code.CONDITION_FAILED, bucket.id.name(), -1, copy.after(), position));
    }
    var write =
        new Command.Write(
            copy.bucket(), List.of(), copy.operations(), MessageId.NONE, LeaseTime.NEVER);
    Outcome outcome = bucket.writes.apply(write, now);
    if (outcome instanceof Outcome.Written) {
      positions.put(source, new SourcePosition(copy.incarnation(), copy.upTo()));
      publish();
    }
    return outcome;
  }

  private void publish() {
    bucket.table.sourcePositions(positions);
  }
}
