package io.holdfast.net.remote.internal.bucket;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.LimitExceededException;
import io.holdfast.kv.internal.LeaseKeeper;
import io.holdfast.kv.internal.LeaseKeeper.Renewal;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.internal.wire.ExtensionSubject;
import io.holdfast.net.internal.wire.ExtensionSubject.Verb;
import io.holdfast.net.internal.wire.KeepAliveJson;
import io.holdfast.net.remote.internal.connection.SeenRevisions;
import io.holdfast.net.remote.internal.connection.Transport;
import io.holdfast.net.remote.internal.connection.Transport.Outgoing;
import io.holdfast.net.remote.internal.request.Call;
import io.holdfast.net.remote.internal.request.Call.Effect;
import io.holdfast.net.remote.internal.request.Call.Lane;
import io.holdfast.net.remote.internal.request.CallSender;
import io.holdfast.net.remote.internal.request.Failures;
import io.holdfast.net.remote.internal.request.StreamClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/** Sends keep-alives. They need no request number, because a repeat does no harm. Thread-safe. */
final class HoldfastKeepAlives {
  private final CallSender requester;
  private final Transport transport;
  private final long timeoutMillis;

  /** What the latest reply said. */
  private volatile boolean standalone;

  HoldfastKeepAlives(CallSender requester, Transport transport, long timeoutMillis) {
    this.requester = requester;
    this.transport = transport;
    this.timeoutMillis = timeoutMillis;
  }

  boolean mayFailOver() {
    return !standalone;
  }

  CompletionStage<LeaseKeeper.Result> send(String bucket, List<Renewal> renewals, boolean urgent) {
    String description = "keep leases of bucket '" + bucket + "' alive";
    int bytes = KeepAliveJson.request(renewals, true, timeoutMillis).length();
    if (bytes > transport.maxPayload()) {
      return CompletableFuture.failedFuture(
          new LimitExceededException(
              "%s: %s bytes of request data exceed the server's max_payload of %s"
                  .formatted(description, bytes, transport.maxPayload()),
              transport.maxPayload(),
              bytes));
    }
    String subject = ExtensionSubject.of(Verb.TXN, bucket);
    var sent = new AtomicBoolean();
    Call.Attempt message =
        millisLeft -> {
          // A second attempt, as after a failover, has waited long enough.
          boolean late = sent.getAndSet(true);
          Bytes body = KeepAliveJson.request(renewals, urgent || late, millisLeft);
          return new Outgoing(subject, body);
        };
    var call = new Call(description, Lane.RESERVED, Effect.IDEMPOTENT, message);
    SeenRevisions.Write write = transport.seen().beginWrite(bucket);
    return requester
        .send(call.writing(bytes).renewing(Renewal.shortestTtl(renewals)))
        .handle((reply, failure) -> {
          if (failure != null) {
            throw Failures.translate(failure);
          }
          return result(StreamClient.result(reply, bucket), write);
        });
  }

  private LeaseKeeper.Result result(JsonFields reply, SeenRevisions.Write write) {
    KeepAliveJson.Reply kept = KeepAliveJson.read(reply);
    // As a write of no operations, it fails if the store lacks a revision that this client has
    // seen.
    write.acknowledged(kept.incarnation(), kept.revision() + 1, 0);
    standalone = KeepAliveJson.isStandalone(reply);
    return kept.result();
  }
}
