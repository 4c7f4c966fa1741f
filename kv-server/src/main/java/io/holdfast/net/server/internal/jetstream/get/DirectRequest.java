package io.holdfast.net.server.internal.jetstream.get;

import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.internal.wire.Subjects;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import io.holdfast.net.server.internal.jetstream.wire.ApiRequest;
import io.holdfast.net.server.internal.jetstream.wire.RequestBody;
import io.holdfast.net.server.internal.jetstream.wire.Timestamps;
import java.util.List;

/** A validated direct get request, with the fields documented for JetStream. Immutable. */
sealed interface DirectRequest {
  /** The size limit of a multi-message response if the request sets none. */
  long DEFAULT_MAX_BYTES = 64L * 1024 * 1024;

  /** The maximum number of subjects per request. Each wildcard costs a scan of the bucket. */
  int MAX_SUBJECTS = io.holdfast.net.server.internal.jetstream.get.MultiLastReader.MAX_KEYS;

  /** Returns whether to omit stored headers. */
  boolean omitHeaders();

  /** A request for one message. */
  record One(MessageSelector selector, boolean omitHeaders) implements DirectRequest {}

  /**
   * A request for several messages in stream order.
   *
   * @param from the start position and subject filter
   * @param batch the maximum number of messages
   * @param maxBytes the size limit; the message that reaches it is the last
   */
  record Batch(MessageSelector from, long batch, long maxBytes, boolean omitHeaders)
      implements DirectRequest {}

  /**
   * A request for the latest message of each matching subject.
   *
   * @param subjects the subjects or patterns
   * @param sequence the lowest sequence to return
   * @param upToSequence the sequence to read as of, or 0
   * @param upToTime the exclusive time to read as of, or empty
   */
  record MultiLast(
      List<String> subjects,
      long sequence,
      long upToSequence,
      String upToTime,
      long batch,
      long maxBytes,
      boolean omitHeaders)
      implements DirectRequest {}

  /**
   * Parses a request.
   *
   * @throws ApiError 10025 for malformed JSON, status 408 for empty or conflicting fields, or
   *     status 413 for too many subjects
   */
  static DirectRequest parse(ApiRequest call) {
    String subject = call.furtherArguments();
    JsonFields body = RequestBody.parse(call.payload());
    MessageSelector selector = MessageSelector.parse(body);
    List<String> subjects = body.texts("multi_last");
    checkTime(selector.startTime());
    checkTime(body.textOrEmpty("up_to_time"));
    long batch = body.number("batch", 0);
    long requested = body.number("max_bytes", 0);
    long maxBytes = requested <= 0 ? DEFAULT_MAX_BYTES : requested;
    boolean omitHeaders = body.flag("no_hdr");
    if (!subject.isEmpty()) {
      if (!selector.isEmpty() || batch > 0 || !subjects.isEmpty()) {
        throw new ApiError(408, 0, "Bad Request");
      }
      return new One(new MessageSelector(0, subject, "", ""), omitHeaders);
    }
    boolean last = !selector.lastBySubject().isEmpty();
    if (selector.isContradictory() || batch < 0 || (last && batch > 0)) {
      throw new ApiError(408, 0, "Bad Request");
    }
    if (body.has("multi_last")) {
      return multiLast(selector, subjects, body, batch, maxBytes, omitHeaders);
    }
    if (body.has("up_to_seq") || body.has("up_to_time")) {
      throw new ApiError(408, 0, "Bad Request");
    }
    if (selector.isEmpty()) {
      throw new ApiError(408, 0, "Empty Request");
    }
    return batch == 0
        ? new One(selector, omitHeaders)
        : new Batch(selector, batch, maxBytes, omitHeaders);
  }

  private static DirectRequest multiLast(
      MessageSelector selector,
      List<String> subjects,
      JsonFields body,
      long batch,
      long maxBytes,
      boolean omitHeaders) {
    long upToSequence = body.number("up_to_seq", 0);
    String upToTime = body.textOrEmpty("up_to_time");
    boolean one =
        !selector.lastBySubject().isEmpty()
            || !selector.nextBySubject().isEmpty()
            || !selector.startTime().isEmpty();
    boolean two = upToSequence != 0 && !upToTime.isEmpty();
    if (one || two || upToSequence < 0 || !subjects.stream().allMatch(Subjects::isPattern)) {
      throw new ApiError(408, 0, "Bad Request");
    }
    if (subjects.isEmpty()) {
      throw new ApiError(408, 0, "Empty Request");
    }
    List<String> distinct = subjects.stream().distinct().toList();
    if (distinct.size() > MAX_SUBJECTS) {
      throw new ApiError(413, 0, "Too Many Results");
    }
    return new MultiLast(
        distinct,
        selector.sequence(),
        upToSequence,
        upToTime,
        batch == 0 ? Long.MAX_VALUE : batch,
        maxBytes,
        omitHeaders);
  }

  private static void checkTime(String text) {
    if (!text.isEmpty()) {
      Timestamps.parse(text);
    }
  }
}
