package io.holdfast.net.server.internal.extension;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Consistency;
import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyRange;
import io.holdfast.kv.Listing;
import io.holdfast.kv.ListingDigest;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.RangeResult;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.SimilarKeys;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.engine.table.EntryTable;
import io.holdfast.kv.watch.KeyFilter;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.internal.wire.EntriesReply;
import io.holdfast.net.internal.wire.ErrorCode;
import io.holdfast.net.internal.wire.GetRequest;
import io.holdfast.net.internal.wire.ListRequest;
import io.holdfast.net.internal.wire.LockBuckets;
import io.holdfast.net.internal.wire.RangeJson;
import io.holdfast.net.internal.wire.StatusReply;
import io.holdfast.net.internal.wire.WireError;
import io.holdfast.net.server.internal.connection.BarrierReads;
import io.holdfast.net.server.internal.connection.Reply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Serves extension reads from the store's lock-free view, after the read barrier. Listings and
 * large replies are encoded on {@code readers} to keep the event loops and the apply thread free.
 * Thread-safe.
 */
final class ReadHandler {
  /** Larger replies count against a {@linkplain Reply#large budget}. */
  private static final int SMALL_REPLY_BYTES = 16 * 1024;

  private final LocalStore store;
  private final Executor readers;
  private final int maxReplyBytes;

  ReadHandler(LocalStore store, Executor readers, int maxReplyBytes) {
    this.store = store;
    this.readers = readers;
    this.maxReplyBytes = maxReplyBytes;
  }

  CompletionStage<Bytes> lockBuckets(Permissions user) {
    return store
        .readBarrier()
        .thenApplyAsync(
            _ -> LockBuckets.reply(ReadableLockBuckets.of(store.view(), user)), readers);
  }

  CompletionStage<Bytes> status(String bucket) {
    return store
        .readBarrier()
        .thenApplyAsync(
            fenced -> {
              var view = bucket(bucket);
              var status = view.status();
              long leaseNowMillis = store.leaseNow().nanos() / 1_000_000;
              return new StatusReply(
                      status.incarnation(),
                      status.lastRevision(),
                      status.traceFloor(),
                      leaseNowMillis,
                      store.view().lockDelay(bucket, store.leaseNow().nanos()).toMillis())
                  .toReply(view instanceof EntryTable table ? table.deletedKeys() : -1);
            },
            readers);
  }

  CompletionStage<Bytes> get(String bucket, GetRequest request, Reply reply) {
    return BarrierReads.after(
            readBarrier(bucket, request.consistency()),
            reply.eventLoopOr(readers),
            () -> readEntry(bucket, request, reply))
        .thenCompose(encoded -> encoded);
  }

  private CompletionStage<Bytes> readEntry(String bucket, GetRequest request, Reply reply) {
    BucketView view = bucket(bucket);
    checkFresh(view, request.consistency());
    // Read the revision first, so that the entry is at least as recent as it.
    long revision = view.lastRevision();
    Entry found =
        request.revision() == 0 ? view.latest(request.key()) : view.at(request.revision());
    boolean wanted = found != null && found.key().equals(request.key());
    List<Entry> entries = wanted && found != null ? List.of(found) : List.of();
    // No size check: an entry that could be written can be read.
    var result = new EntriesReply(view.id().incarnation(), revision, entries);
    return encode(result.size(true), reply, () -> result.toReply(true));
  }

  CompletionStage<Bytes> list(
      String bucket, ListRequest request, List<KeyRange> ranges, Reply reply) {
    List<String> filters = request.filters();
    boolean values = request.values();
    if (!ranges.isEmpty()) {
      return store
          .ranges(bucket, ranges)
          .thenComposeAsync(
              found -> encode(bucket, RangeJson.union(found), values, found.items(), reply),
              readers);
    }
    CompletionStage<Listing<Entry>> listing =
        request.history() ? store.keptEntries(bucket, filters) : live(bucket, filters, reply);
    return listing.thenComposeAsync(
        found -> encode(bucket, found, values, List.of(), reply), readers);
  }

  CompletionStage<Bytes> similar(String bucket, SimilarKeys similar, Reply reply) {
    return reply
        .scan(() -> store.liveEntriesWhere(bucket, similar::matches, reply::isAbandoned))
        .thenComposeAsync(found -> encode(bucket, found, true, List.of(), reply), readers);
  }

  CompletionStage<Bytes> digest(String bucket, List<String> filters, Reply reply) {
    return live(bucket, filters, reply)
        .thenApplyAsync(ListingDigest::of, readers)
        .thenApply(digest ->
            JsonBody.of(body ->
                body.number("revision", digest.revision()).number("digest", digest.hash())));
  }

  private CompletionStage<Listing<Entry>> live(String bucket, List<String> filters, Reply reply) {
    // A wildcard may scan the whole bucket, however small the reply is.
    return filters.stream().allMatch(KeyFilter::isLiteral)
        ? store.liveEntries(bucket, filters)
        : reply.scan(() -> store.liveEntries(bucket, filters, reply::isAbandoned));
  }

  private CompletionStage<Bytes> encode(
      String bucket, Listing<Entry> found, boolean values, List<RangeResult> ranges, Reply reply) {
    EntriesReply result = listed(bucket, found);
    long size = result.size(values);
    // A result that does not fit is answered with a short error.
    return encode(
        size > maxReplyBytes ? 0 : size, reply, () -> body(bucket, result, values, ranges));
  }

  private CompletionStage<Bytes> encode(long size, Reply reply, Supplier<Bytes> body) {
    return size <= SMALL_REPLY_BYTES
        ? CompletableFuture.completedFuture(body.get())
        : reply.large(size, () -> CompletableFuture.supplyAsync(body, readers));
  }

  private EntriesReply listed(String bucket, Listing<Entry> listing) {
    long incarnation =
        listing.items().isEmpty()
            ? bucket(bucket).id().incarnation()
            : listing.items().get(0).bucket().incarnation();
    return new EntriesReply(incarnation, listing.revision(), listing.items());
  }

  private Bytes body(
      String bucket, EntriesReply reply, boolean withValues, List<RangeResult> ranges) {
    if (reply.size(withValues) <= maxReplyBytes) {
      Bytes body =
          ranges.isEmpty()
              ? reply.toReply(withValues)
              : JsonBody.of(json -> RangeJson.writeCounts(reply.write(json, withValues), ranges));
      if (body.length() <= maxReplyBytes) {
        return body;
      }
    }
    return WireError.of(
            ErrorCode.REPLY_TOO_LARGE,
            reply.entries().size()
                + " entries of bucket '"
                + bucket
                + "' do not fit into a reply of "
                + maxReplyBytes
                + " bytes: read them through a consumer")
        .toReply();
  }

  private CompletableFuture<Void> readBarrier(String bucket, Consistency consistency) {
    if (consistency instanceof Consistency.Local) {
      return CompletableFuture.completedFuture(null);
    }
    if (consistency instanceof Consistency.AtLeast atLeast) {
      BucketView view = store.view().bucket(bucket);
      if (view != null && view.lastRevision() >= atLeast.revision()) {
        return CompletableFuture.completedFuture(null);
      }
    }
    return store.readBarrier();
  }

  private static void checkFresh(BucketView view, Consistency consistency) {
    if (consistency instanceof Consistency.AtLeast atLeast
        && view.lastRevision() < atLeast.revision()) {
      throw new UnavailableException(
          "bucket '"
              + view.id().name()
              + "' is at revision "
              + view.lastRevision()
              + ", but the read requires at least "
              + atLeast.revision()
              + ": that revision does not exist yet");
    }
  }

  private BucketView bucket(String name) {
    BucketView view = store.view().bucket(name);
    if (view == null) {
      throw NotFoundException.ofBucket(name);
    }
    return view;
  }
}
