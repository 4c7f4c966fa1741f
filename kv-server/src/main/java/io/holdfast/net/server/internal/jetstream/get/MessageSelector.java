package io.holdfast.net.server.internal.jetstream.get;

import io.holdfast.kv.Entry;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.watch.KeyFilter;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.internal.wire.Subjects;
import io.holdfast.net.server.internal.connection.Reply;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import io.holdfast.net.server.internal.jetstream.wire.RequestBody;
import io.holdfast.net.server.internal.jetstream.wire.Revisions;
import io.holdfast.net.server.internal.jetstream.wire.ScanView;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import io.holdfast.net.server.internal.jetstream.wire.Timestamps;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Selects the message for {@code MSG.GET} or a direct get. Unset fields are 0 or empty.
 *
 * @param sequence the exact sequence, or the lowest one if {@code nextBySubject} is set
 * @param lastBySubject selects the latest message that matches this filter
 * @param nextBySubject selects the first message that matches this filter
 * @param startTime selects the first message at or after this time
 */
record MessageSelector(
    long sequence, String lastBySubject, String nextBySubject, String startTime) {
  static MessageSelector parse(JsonFields body) {
    return new MessageSelector(
        RequestBody.sequence(body, "seq"),
        body.textOrEmpty("last_by_subj"),
        body.textOrEmpty("next_by_subj"),
        body.textOrEmpty("start_time"));
  }

  boolean isEmpty() {
    return sequence == 0
        && lastBySubject.isEmpty()
        && nextBySubject.isEmpty()
        && startTime.isEmpty();
  }

  /** Returns whether mutually exclusive fields are set. */
  boolean isContradictory() {
    boolean last = !lastBySubject.isEmpty();
    boolean time = !startTime.isEmpty();
    return (sequence > 0 && (last || time)) || (time && last) || (last && !nextBySubject.isEmpty());
  }

  /** Finds the selected entry: at once, or on {@code scans} if that could take long. */
  CompletableFuture<Optional<Entry>> find(
      StreamName stream, BucketView bucket, Reply reply, Executor scans) {
    if (isQuick(stream, bucket)) {
      return CompletableFuture.completedFuture(Optional.ofNullable(find(stream, bucket)));
    }
    var view = new ScanView(bucket, reply);
    return reply
        .scan(() ->
            CompletableFuture.supplyAsync(() -> Optional.ofNullable(find(stream, view)), scans))
        .toCompletableFuture();
  }

  /** Returns whether {@link #find(StreamName, BucketView)} may run on an event loop. */
  private boolean isQuick(StreamName stream, BucketView bucket) {
    String subject = lastBySubject.isEmpty() ? nextBySubject : lastBySubject;
    String filter =
        subject.isEmpty() || Subjects.isLiteral(subject) ? null : stream.keyFilter(subject);
    return filter == null
        || (lastBySubject.isEmpty() && filter.equals(">"))
        || bucket.isShortScan(sequence, KeyFilter.of(filter));
  }

  /** Returns the selected entry, or null. A wildcard can scan the bucket. */
  private @Nullable Entry find(StreamName stream, BucketView bucket) {
    if (!lastBySubject.isEmpty()) {
      String filter = stream.keyFilter(lastBySubject);
      return filter == null ? null : newest(bucket, filter);
    }
    if (!nextBySubject.isEmpty()) {
      String filter = stream.keyFilter(nextBySubject);
      return filter == null ? null : bucket.next(first(bucket), filter);
    }
    return startTime.isEmpty() ? bucket.at(sequence) : bucket.next(first(bucket), ">");
  }

  /**
   * Returns the revision to start from, at least 1.
   *
   * @throws ApiError 10025 if the start time is malformed
   */
  long first(BucketView bucket) {
    return startTime.isEmpty()
        ? Math.max(1, sequence)
        : Revisions.firstAtOrAfter(bucket, Timestamps.parse(startTime));
  }

  private static @Nullable Entry newest(BucketView bucket, String filter) {
    if (Subjects.isLiteral(filter)) {
      return bucket.latest(filter);
    }
    return Revisions.newestMatching(bucket, filter);
  }
}
