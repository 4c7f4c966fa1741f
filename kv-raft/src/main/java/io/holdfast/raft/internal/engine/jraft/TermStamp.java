package io.holdfast.raft.internal.engine.jraft;

import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import java.util.List;

/** The sender's term in a ReadIndex request or response, which JRaft's messages lack. */
final class TermStamp {
  static final long NONE = -1;

  /** A protobuf field that JRaft does not define. */
  private static final int FIELD = 1002;

  private TermStamp() {}

  static UnknownFieldSet of(long term) {
    var field = UnknownFieldSet.Field.newBuilder().addVarint(term).build();
    return UnknownFieldSet.newBuilder().addField(FIELD, field).build();
  }

  /** Returns the term, or {@link #NONE}. */
  static long in(Message message) {
    List<Long> terms = message.getUnknownFields().getField(FIELD).getVarintList();
    return terms.isEmpty() ? NONE : terms.get(0);
  }
}
