package io.holdfast.net.remote.internal.bucket;

import io.holdfast.kv.BucketId;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Consistency;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.Listing;
import io.holdfast.kv.ListingDigest;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.remote.internal.connection.Transport.Outgoing;
import io.holdfast.net.remote.internal.request.Call;
import io.holdfast.net.remote.internal.request.CallSender;
import io.holdfast.net.remote.internal.request.Reply;
import io.holdfast.net.remote.internal.request.StreamClient;
import io.holdfast.net.remote.internal.request.StreamJson;
import io.holdfast.net.remote.internal.request.WireErrors.Target;
import io.holdfast.net.remote.internal.watch.ConsumerDigests;
import io.holdfast.net.remote.internal.watch.ConsumerListing;
import io.holdfast.net.remote.internal.watch.StoredMessage;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Reads from a standard NATS server. All consistency levels use {@code STREAM.MSG.GET}, which goes
 * to the stream leader and is the freshest read available. Listings use a consumer. Thread-safe.
 */
public final class PlainReads implements Reads {
  private static final int NO_MESSAGE = 10037;
  private static final int NO_SUCH_REVISION = 10043;

  private final CallSender requester;
  private final StreamClient streams;
  private final ConsumerListing consumers;
  private final ConsumerDigests digests;

  public PlainReads(
      CallSender requester,
      StreamClient streams,
      ConsumerListing consumers,
      ConsumerDigests digests) {
    this.requester = requester;
    this.streams = streams;
    this.consumers = consumers;
    this.digests = digests;
  }

  @Override
  public CompletionStage<Optional<Entry>> newest(
      String bucket, String key, Consistency consistency) {
    String subject = StreamJson.keyPrefix(bucket) + key;
    return message(bucket, key, JsonBody.of(body -> body.text("last_by_subj", subject)));
  }

  @Override
  public CompletionStage<Optional<Entry>> at(String bucket, String key, long revision) {
    return message(bucket, key, JsonBody.of(body -> body.number("seq", revision)));
  }

  private CompletionStage<Optional<Entry>> message(String bucket, String key, Bytes body) {
    var request =
        new Outgoing(StreamClient.API + "STREAM.MSG.GET." + StreamJson.stream(bucket), body);
    var reply = requester.send(Call.read("get " + Target.key(bucket, key), request));
    return reply.thenCombine(
        streams.bucketState(bucket, Call.Lane.NORMAL),
        (answer, bucketState) -> {
          if (isNone(answer)) {
            return Optional.empty();
          }
          JsonFields message = StreamClient.result(answer, bucket).object("message");
          if (!message.text("subject").equals(StreamJson.keyPrefix(bucket) + key)) {
            return Optional.empty();
          }
          return Optional.of(entry(new BucketId(bucket, bucketState.incarnation()), key, message));
        });
  }

  private static boolean isNone(Reply answer) {
    int error = answer.error().map(found -> found.errCode()).orElse(0);
    return error == NO_MESSAGE || error == NO_SUCH_REVISION;
  }

  private static Entry entry(BucketId bucket, String key, JsonFields message) {
    Instant time;
    try {
      time = Instant.parse(message.text("time"));
    } catch (DateTimeParseException e) {
      throw message.wrong("time", "an RFC 3339 timestamp");
    }
    return StoredMessage.entry(
        bucket,
        key,
        Headers.ofBlock(message.bytes("hdrs")),
        message.bytes("data"),
        message.number("seq"),
        time.getEpochSecond() * 1_000_000_000L + time.getNano());
  }

  @Override
  public CompletionStage<Listing<Entry>> list(String bucket, List<String> filters, boolean values) {
    return consumers.list(bucket, filters, values);
  }

  @Override
  public CompletionStage<ListingDigest> digest(String bucket, List<String> filters) {
    return digests.digest(bucket, filters);
  }

  @Override
  public CompletionStage<Listing<Entry>> history(String bucket, String key) {
    return consumers.history(bucket, key);
  }
}
