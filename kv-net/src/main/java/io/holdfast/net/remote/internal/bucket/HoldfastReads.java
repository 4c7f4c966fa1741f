package io.holdfast.net.remote.internal.bucket;

import io.holdfast.kv.Consistency;
import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyRange;
import io.holdfast.kv.Listing;
import io.holdfast.kv.ListingDigest;
import io.holdfast.kv.RangeResult;
import io.holdfast.net.extension.EntriesReply;
import io.holdfast.net.extension.ErrorCode;
import io.holdfast.net.extension.ExtensionSubject;
import io.holdfast.net.extension.ExtensionSubject.Verb;
import io.holdfast.net.extension.GetRequest;
import io.holdfast.net.extension.ListRequest;
import io.holdfast.net.extension.internal.RangeJson;
import io.holdfast.net.json.JsonFields;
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

/**
 * Reads through the Holdfast extension, in one round trip and with full entry metadata. Listings
 * too large for one reply use a consumer. Thread-safe.
 */
public final class HoldfastReads implements Reads {
  private final CallSender requester;
  private final ConsumerListing consumers;

  public HoldfastReads(CallSender requester, ConsumerListing consumers) {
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
    return requester
        .send(Call.read("get " + Target.key(bucket, request.key()), message))
        .thenApply(
            reply ->
                EntriesReply.read(StreamClient.result(reply, bucket), bucket).entries().stream()
                    .findFirst());
  }

  @Override
  public CompletionStage<Listing<Entry>> list(String bucket, List<String> filters, boolean values) {
    return list(bucket, new ListRequest(filters, values, false))
        .thenCompose(
            found ->
                found.isPresent()
                    ? CompletableFuture.completedFuture(found.get())
                    : consumers.list(bucket, filters, values));
  }

  @Override
  public CompletionStage<Listing<Entry>> history(String bucket, String key) {
    return list(bucket, new ListRequest(List.of(key), true, true))
        .thenCompose(
            found ->
                found.isPresent()
                    ? CompletableFuture.completedFuture(found.get())
                    : consumers.history(bucket, key));
  }

  @Override
  public CompletionStage<Listing<RangeResult>> ranges(String bucket, List<KeyRange> ranges) {
    var message = new Outgoing(ExtensionSubject.of(Verb.LIST, bucket), ListRequest.toBody(ranges));
    return requester
        .send(Call.read("read ranges of bucket '" + bucket + "'", message))
        .thenCompose(
            reply -> {
              if (isTooLarge(reply)) {
                return Reads.super.ranges(bucket, ranges);
              }
              JsonFields fields = StreamClient.result(reply, bucket);
              return CompletableFuture.completedFuture(
                  RangeJson.results(fields, listing(fields, bucket), ranges));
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
        .thenCompose(
            reply -> {
              if (isTooLarge(reply)) {
                return consumers.list(bucket, filters, false).thenApply(ListingDigest::of);
              }
              JsonFields fields = StreamClient.result(reply, bucket);
              // A server that does not know the field lists the entries.
              return CompletableFuture.completedFuture(
                  fields.has("digest")
                      ? new ListingDigest(fields.number("digest"), fields.number("revision"))
                      : ListingDigest.of(listing(fields, bucket)));
            });
  }

  private static boolean isTooLarge(Reply reply) {
    return reply
        .error()
        .filter(error -> error.errCode() == ErrorCode.REPLY_TOO_LARGE.number())
        .isPresent();
  }

  private static Listing<Entry> listing(JsonFields reply, String bucket) {
    var entries = EntriesReply.read(reply, bucket);
    return new Listing<>(entries.entries(), entries.revision());
  }

  /** Completes with an empty result if the listing does not fit into one reply. */
  private CompletionStage<Optional<Listing<Entry>>> list(String bucket, ListRequest request) {
    var message = new Outgoing(ExtensionSubject.of(Verb.LIST, bucket), request.toBody());
    return requester
        .send(
            Call.read(
                "list " + String.join(",", request.filters()) + " of bucket '" + bucket + "'",
                message))
        .thenApply(
            reply ->
                isTooLarge(reply)
                    ? Optional.empty()
                    : Optional.of(listing(StreamClient.result(reply, bucket), bucket)));
  }
}
