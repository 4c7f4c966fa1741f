package io.holdfast.net.internal.wire;

import io.holdfast.kv.Bytes;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.internal.json.JsonFields;

/** The reply to {@code TXN}. Immutable. */
public sealed interface TxnReply {
  /** Encodes this reply as JSON. */
  Bytes toReply();

  /**
   * The transaction was committed.
   *
   * @param incarnation the bucket's incarnation
   * @param firstRevision the revision of the first operation; the others are consecutive
   * @param operations the number of operations
   * @param duplicate whether this is the saved result of an earlier request with the same number
   */
  record Committed(long incarnation, long firstRevision, int operations, boolean duplicate)
      implements TxnReply {
    @Override
    public Bytes toReply() {
      return JsonBody.of(body ->
          body.flag("committed", true)
              .number("incarnation", incarnation)
              .number("first_revision", firstRevision)
              .number("operations", operations)
              .optionalFlag("duplicate", duplicate));
    }
  }

  /**
   * The transaction was rejected because a condition failed.
   *
   * @param condition the zero-based index of the condition, or -1 if an owner lease has ended
   * @param actual the actual revision if the condition compared one, otherwise 0
   */
  record Refused(int condition, long actual) implements TxnReply {
    @Override
    public Bytes toReply() {
      return JsonBody.of(body ->
          body.flag("committed", false).number("condition", condition).number("actual", actual));
    }
  }

  /** Decodes a reply that has no {@code error} field. */
  static TxnReply read(JsonFields fields) {
    if (fields.flag("committed")) {
      return new Committed(
          fields.number("incarnation"),
          fields.number("first_revision"),
          (int) fields.number("operations"),
          fields.flag("duplicate"));
    }
    return new Refused((int) fields.number("condition"), fields.number("actual", 0));
  }
}
