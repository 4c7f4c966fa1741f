package io.holdfast.net.server.internal.jetstream.get;

import io.holdfast.kv.Entry;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.watch.KeyFilter;
import io.holdfast.net.server.internal.connection.Reply;
import io.holdfast.net.server.internal.connection.Router;
import io.holdfast.net.server.internal.jetstream.wire.Revisions;
import io.holdfast.net.server.internal.jetstream.wire.ScanView;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import io.holdfast.net.server.internal.jetstream.wire.Timestamps;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Handles direct gets that return several messages. Thread-safe.
 *
 * @param scans runs bucket scans off the event loops
 */
public record DirectBatches(MultiLastReader newest, Router router, Executor scans) {
  private static final String NO_RESULTS = "404 No Results";

  /** Responds to a multi-message request. Failures are reported as status 503. */
  void answer(StreamName name, BucketView bucket, DirectRequest wanted, Reply reply) {
    String replyTo = reply.subject();
    if (replyTo == null) {
      return;
    }
    CompletableFuture<Void> answered =
        wanted instanceof DirectRequest.MultiLast many
            ? multiLast(name, bucket, many, replyTo, reply)
            : CompletableFuture.runAsync(
                () -> inOrder(name, bucket, (DirectRequest.Batch) wanted, replyTo, reply), scans);
    answered.exceptionally(failure -> {
      reply.noResponders();
      return null;
    });
  }

  private void inOrder(
      StreamName name, BucketView bucket, DirectRequest.Batch wanted, String replyTo, Reply reply) {
    MessageSelector from = wanted.from();
    String filter = from.nextBySubject().isEmpty() ? ">" : name.keyFilter(from.nextBySubject());
    Entry first = filter == null ? null : bucket.next(from.first(bucket), filter);
    if (filter == null || first == null) {
      DirectGet.status(reply, "404 Message Not Found");
      return;
    }
    long pending = Revisions.count(new ScanView(bucket, reply), first.revision(), filter);
    new BatchResponse(
            router,
            name,
            replyTo,
            new EntryIterator(bucket, filter, first.revision()),
            new BatchResponse.Limits(wanted.batch(), wanted.maxBytes(), wanted.omitHeaders()),
            pending,
            "",
            filter.equals(">") || bucket.isShortScan(first.revision(), KeyFilter.of(filter))
                ? Runnable::run
                : scans)
        .send();
  }

  private CompletableFuture<Void> multiLast(
      StreamName name,
      BucketView bucket,
      DirectRequest.MultiLast wanted,
      String replyTo,
      Reply reply) {
    var filters = new ArrayList<String>();
    for (String subject : wanted.subjects()) {
      String filter = name.keyFilter(subject);
      if (filter != null) {
        filters.add(filter);
      }
    }
    long upTo = upTo(bucket, wanted);
    if (upTo < 1 || filters.isEmpty()) {
      DirectGet.status(reply, NO_RESULTS);
      return CompletableFuture.completedFuture(null);
    }
    return newest
        .find(new ScanView(bucket, reply), filters, upTo)
        .thenAccept(found -> multiLast(name, found, wanted, replyTo, reply));
  }

  private void multiLast(
      StreamName name,
      MultiLastReader.Found found,
      DirectRequest.MultiLast wanted,
      String replyTo,
      Reply reply) {
    if (found.tooMany()) {
      DirectGet.status(reply, "413 Too Many Results");
      return;
    }
    List<Entry> entries =
        found.entries().stream().filter(e -> e.revision() >= wanted.sequence()).toList();
    if (entries.isEmpty()) {
      DirectGet.status(reply, NO_RESULTS);
      return;
    }
    Iterator<Entry> each = entries.iterator();
    new BatchResponse(
            router,
            name,
            replyTo,
            () -> each.hasNext() ? each.next() : null,
            new BatchResponse.Limits(wanted.batch(), wanted.maxBytes(), wanted.omitHeaders()),
            entries.size(),
            "\r\nNats-UpTo-Sequence: " + found.bound(),
            Runnable::run)
        .send();
  }

  private static long upTo(BucketView bucket, DirectRequest.MultiLast wanted) {
    if (!wanted.upToTime().isEmpty()) {
      return Revisions.firstAtOrAfter(bucket, Timestamps.parse(wanted.upToTime())) - 1;
    }
    return wanted.upToSequence() == 0 ? Long.MAX_VALUE : wanted.upToSequence();
  }

  /**
   * Iterates over matching entries from a revision, reading the live bucket at each step. Not
   * thread-safe.
   */
  private static final class EntryIterator implements Supplier<@Nullable Entry> {
    private final BucketView bucket;
    private final String filter;
    private long from;

    EntryIterator(BucketView bucket, String filter, long from) {
      this.bucket = bucket;
      this.filter = filter;
      this.from = from;
    }

    @Override
    public @Nullable Entry get() {
      Entry next = bucket.next(from, filter);
      from = next == null ? from : next.revision() + 1;
      return next;
    }
  }
}
