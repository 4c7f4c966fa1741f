package io.holdfast.net.remote.internal.bucket;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Consistency;
import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyRange;
import io.holdfast.kv.Listing;
import io.holdfast.kv.ListingDigest;
import io.holdfast.kv.RangeResult;
import io.holdfast.kv.internal.SimilarKeys;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.internal.wire.EntriesReply;
import io.holdfast.net.internal.wire.ErrorCode;
import io.holdfast.net.internal.wire.ExtensionSubject;
import io.holdfast.net.internal.wire.ExtensionSubject.Verb;
import io.holdfast.net.internal.wire.GetRequest;
import io.holdfast.net.internal.wire.ListRequest;
import io.holdfast.net.internal.wire.RangeJson;
import io.holdfast.net.remote.internal.connection.SeenRevisions;
import io.holdfast.net.remote.internal.connection.Transport;
import io.holdfast.net.remote.internal.connection.Transport.Outgoing;
import io.holdfast.net.remote.internal.request.Call;
import io.holdfast.net.remote.internal.request.CallSender;
import io.holdfast.net.remote.internal.request.Reply;
import io.holdfast.net.remote.internal.request.StreamClient;
import io.holdfast.net.remote.internal.request.WireErrors.Target;
import io.holdfast.net.remote.internal.watch.ConsumerListing;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Reads through the Holdfast extension, in one round trip and with full entry metadata. Listings
 * too large for one reply use a consumer. Thread-safe.
 */
public final class HoldfastReads implements Reads {
  private final CallSender requester;
  private final Transport transport;
  private final ConsumerListing consumers;

  public HoldfastReads(CallSender requester, Transport transport, ConsumerListing consumers) {
    this.transport = transport;
    this.requester = requester;
    this.consumers = consumers;
  }

  @Override
  public CompletionStage<Optional<Entry>> newest(
      String bucket, String key, Consistency consistency) {
    return get(bucket, new GetRequest(key, 0, consistency));
  }

  @Override
  public CompletionStage<Optional<Entry>> at(String bucket, String key, long revision) {
    return get(bucket, new GetRequest(key, revision, Consistency.LINEARIZABLE));
  }

  private CompletionStage<Optional<Entry>> get(String bucket, GetRequest request) {
    var message = new Outgoing(ExtensionSubject.of(Verb.GET, bucket), request.toBody());
    SeenRevisions seen = transport.seen();
    return requester
        .send(Call.read("get " + Target.key(bucket, request.key()), message))
        .thenApply(reply -> {
          var found = EntriesReply.read(StreamClient.result(reply, bucket), bucket);
          seen.saw(bucket, found.incarnation(), found.revision());
          return found.entries().stream().findFirst();
        });
  }

  @Override
  public CompletionStage<Listing<Entry>> list(String bucket, List<String> filters, boolean values) {
    var request = new ListRequest(filters, values, false);
    return list(bucket, filters, request.toBody(), () -> consumers.list(bucket, filters, values));
  }

  @Override
  public CompletionStage<Listing<Entry>> similar(String bucket, SimilarKeys similar) {
    List<String> all = List.of(">");
    Bytes body = ListRequest.toBody(similar);
    return body.length() > transport.maxPayload()
        ? list(bucket, all, true)
        : list(bucket, all, body, () -> consumers.list(bucket, all, true));
  }

  @Override
  public CompletionStage<Listing<Entry>> history(String bucket, String key) {
    var request = new ListRequest(List.of(key), true, true);
    return list(bucket, request.filters(), request.toBody(), () -> consumers.history(bucket, key));
  }

  @Override
  public CompletionStage<Listing<RangeResult>> ranges(String bucket, List<KeyRange> ranges) {
    var message = new Outgoing(ExtensionSubject.of(Verb.LIST, bucket), ListRequest.toBody(ranges));
    SeenRevisions seen = transport.seen();
    return requester
        .send(Call.read("read ranges of bucket '" + bucket + "'", message))
        .thenCompose(reply -> {
          if (isTooLarge(reply)) {
            return Reads.super.ranges(bucket, ranges);
          }
          JsonFields fields = StreamClient.result(reply, bucket);
          return CompletableFuture.completedFuture(
              RangeJson.results(fields, listing(fields, bucket, seen), ranges));
        });
  }

  @Override
  public CompletionStage<ListingDigest> digest(String bucket, List<String> filters) {
    var message =
        new Outgoing(ExtensionSubject.of(Verb.LIST, bucket), ListRequest.toDigestBody(filters));
    return requester
        .send(
            Call.read(
                "check " + String.join(",", filters) + " of bucket '" + bucket + "'", message))
        .thenCompose(reply -> {
          if (isTooLarge(reply)) {
            return consumers.list(bucket, filters, false).thenApply(ListingDigest::of);
          }
          JsonFields fields = StreamClient.result(reply, bucket);
          return CompletableFuture.completedFuture(
              new ListingDigest(fields.number("digest"), fields.number("revision")));
        });
  }

  private static boolean isTooLarge(Reply reply) {
    return reply
        .error()
        .filter(error -> error.errCode() == ErrorCode.REPLY_TOO_LARGE.number())
        .isPresent();
  }

  private static Listing<Entry> listing(JsonFields reply, String bucket, SeenRevisions seen) {
    var entries = EntriesReply.read(reply, bucket);
    // An empty listing can name the incarnation of a bucket that was recreated just after it.
    if (!entries.entries().isEmpty()) {
      seen.saw(bucket, entries.incarnation(), entries.revision());
    }
    return new Listing<>(entries.entries(), entries.revision());
  }

  /** Uses {@code streamed} if the listing does not fit into one reply. */
  private CompletionStage<Listing<Entry>> list(
      String bucket,
      List<String> filters,
      Bytes body,
      Supplier<CompletionStage<Listing<Entry>>> streamed) {
    var message = new Outgoing(ExtensionSubject.of(Verb.LIST, bucket), body);
    SeenRevisions seen = transport.seen();
    return requester
        .send(
            Call.read("list " + String.join(",", filters) + " of bucket '" + bucket + "'", message))
        .thenCompose(reply ->
            isTooLarge(reply)
                ? streamed.get()
                : CompletableFuture.completedFuture(
                    listing(StreamClient.result(reply, bucket), bucket, seen)));
  }
}
