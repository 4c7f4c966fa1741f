package io.holdfast.raft.internal.history;

import io.holdfast.kv.internal.BinaryReader;
import io.holdfast.kv.internal.BinaryWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A summary of the entries that a node has applied in its most recent terms. Immutable.
 *
 * <p>It describes only committed entries, so Raft guarantees that the summaries of all nodes agree,
 * however far each lags. A rollback needs a restart and thus a new term, so two histories always
 * diverge at the start of a term.
 *
 * @param spans one per term, oldest first
 */
record TermHistory(List<Span> spans) {
  static final TermHistory EMPTY = new TermHistory(List.of());
  static final int MAX_TERMS = 64;

  /**
   * A range of log indexes in which all command entries belong to one term.
   *
   * @param last the index of such an entry
   * @param stamp the timestamp of the term's first command entry, which distinguishes two terms
   *     with the same number; 0 if unknown
   */
  record Span(long term, long first, long last, long stamp) {
    boolean conflictsWith(Span other) {
      if (term == other.term) {
        return stamp != 0 && other.stamp != 0 && stamp != other.stamp;
      }
      return term < other.term ? last >= other.first : other.last >= first;
    }

    Span through(long index) {
      return new Span(term, first, index, stamp);
    }

    private Span merge(Span other) {
      return new Span(
          term,
          Math.min(first, other.first),
          Math.max(last, other.last),
          stamp == 0 ? other.stamp : stamp);
    }
  }

  TermHistory {
    spans = List.copyOf(spans);
  }

  TermHistory with(Span span) {
    var byTerm = new TreeMap<Long, Span>();
    spans.forEach(each -> byTerm.put(each.term(), each));
    byTerm.merge(span.term(), span, Span::merge);
    if (byTerm.size() > MAX_TERMS) {
      byTerm.pollFirstEntry();
    }
    return new TermHistory(List.copyOf(byTerm.values()));
  }

  /** Drops the terms that extend beyond {@code index}. */
  TermHistory upTo(long index) {
    return new TermHistory(spans.stream().filter(span -> span.last() <= index).toList());
  }

  long lastTerm() {
    return spans.isEmpty() ? 0 : spans.get(spans.size() - 1).term();
  }

  /** Returns the term of the command entry at {@code index}, or 0 if unknown. */
  long termAt(long index) {
    return spans.stream()
        .filter(span -> span.first() <= index && index <= span.last())
        .mapToLong(Span::term)
        .findAny()
        .orElse(0);
  }

  boolean conflictsWith(Span span) {
    return spans.stream().anyMatch(span::conflictsWith);
  }

  /** Returns the oldest span that contradicts {@code other}. */
  Optional<Span> conflict(TermHistory other) {
    return spans.stream().filter(other::conflictsWith).findFirst();
  }

  byte[] encode() {
    var out = new BinaryWriter(20 * spans.size());
    out.list(
        spans,
        span -> {
          out.varint(span.term());
          out.varint(span.first());
          out.varint(span.last());
          out.fixed64(span.stamp());
        });
    return out.toArray();
  }

  static TermHistory decode(ByteBuffer bytes) {
    var in = new BinaryReader("term history", bytes);
    return new TermHistory(
        in.list(() -> new Span(in.unsigned(), in.unsigned(), in.unsigned(), in.fixed64())));
  }
}
