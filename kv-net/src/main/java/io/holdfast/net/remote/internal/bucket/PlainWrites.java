package io.holdfast.net.remote.internal.bucket;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Consistency;
import io.holdfast.kv.Entry;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.WrongRevisionException;
import io.holdfast.kv.internal.LeaseKeeper;
import io.holdfast.kv.internal.LockWrites;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.net.remote.internal.connection.ServerFeatures;
import io.holdfast.net.remote.internal.connection.ServerFeatures.Feature;
import io.holdfast.net.remote.internal.connection.Transport.Outgoing;
import io.holdfast.net.remote.internal.request.Call;
import io.holdfast.net.remote.internal.request.Call.Effect;
import io.holdfast.net.remote.internal.request.Call.Lane;
import io.holdfast.net.remote.internal.request.CallSender;
import io.holdfast.net.remote.internal.request.StreamClient;
import io.holdfast.net.remote.internal.request.StreamJson;
import io.holdfast.net.remote.internal.request.WireErrors;
import io.holdfast.net.remote.internal.request.WireErrors.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Writes to a standard NATS server with the usual KV headers and a message id for deduplication.
 * Thread-safe.
 *
 * <p>The server may check a retry's condition before its id. The client then reads the entry to see
 * whether its own write succeeded, and otherwise reports an unknown outcome (guarantee G5). "No
 * responders" means a deleted bucket or a leader election; the stream API distinguishes the two.
 */
public final class PlainWrites implements Writes {
  private static final String MESSAGE_ID = "Nats-Msg-Id";
  private static final int CREATE_ROUNDS = 8;

  private final CallSender requester;
  private final RequestNumbers numbers;
  private final Reads reads;
  private final StreamClient streams;
  private final ServerFeatures server;

  public PlainWrites(
      CallSender requester,
      RequestNumbers numbers,
      Reads reads,
      StreamClient streams,
      ServerFeatures server) {
    this.server = server;
    this.requester = requester;
    this.numbers = numbers;
    this.reads = reads;
    this.streams = streams;
  }

  @Override
  public CompletionStage<Long> write(
      String bucket, Operation operation, @Nullable Condition expectation) {
    if (operation instanceof Operation.Put put && put.owner() != null) {
      return CompletableFuture.failedFuture(
          new InvalidArgumentException(
              "put "
                  + Target.key(bucket, put.key())
                  + ": a plain NATS server does not support keys owned by a lease; use a "
                  + "Holdfast server"));
    }
    if (operation.ttl().nanos() != 0) {
      try {
        server.require(Feature.KEY_TTL, "write " + Target.key(bucket, operation.key()));
      } catch (InvalidArgumentException tooNew) {
        return CompletableFuture.failedFuture(tooNew);
      }
    }
    if (expectation instanceof Condition.KeyAbsent) {
      return create(bucket, operation, 0, CREATE_ROUNDS);
    }
    return publish(
        bucket, operation, expectation instanceof Condition.KeyAt at ? at.revision() : -1);
  }

  @Override
  public CompletionStage<LeaseKeeper.Result> keepAlive(
      String bucket, List<LeaseKeeper.Renewal> renewals, boolean urgent) {
    return CompletableFuture.failedFuture(
        new InvalidArgumentException("NATS has no keep-alives: renew the lease with an update"));
  }

  @Override
  public boolean mayFailOver() {
    return true;
  }

  @Override
  public CompletionStage<Transaction.Result> commit(String bucket, Transaction transaction) {
    return CompletableFuture.failedFuture(
        new InvalidArgumentException(
            "bucket '"
                + bucket
                + "': a plain NATS server does not support transactions; use a Holdfast server"));
  }

  /**
   * Creates a key whose last revision is {@code expected}, or 0 for none. Retries if it finds a
   * delete marker. A key that has a newer marker before every retry counts as existing.
   */
  private CompletionStage<Long> create(
      String bucket, Operation operation, long expected, int rounds) {
    return publish(bucket, operation, expected)
        .handle((revision, failure) -> {
          if (failure == null) {
            return CompletableFuture.completedFuture(revision);
          }
          if (!(Waiting.causeOf(failure) instanceof WrongRevisionException)) {
            return CompletableFuture.<Long>failedFuture(Waiting.causeOf(failure));
          }
          if (rounds == 0) {
            throw WireErrors.exists(Target.key(bucket, operation.key()));
          }
          return overMarker(bucket, operation, rounds - 1);
        })
        .thenCompose(next -> next);
  }

  private CompletionStage<Long> overMarker(String bucket, Operation operation, int rounds) {
    return reads
        .newest(bucket, operation.key(), Consistency.LINEARIZABLE)
        .thenCompose(found -> {
          if (found.isPresent() && !found.get().isMarker()) {
            throw WireErrors.exists(Target.key(bucket, operation.key()));
          }
          return create(bucket, operation, found.map(Entry::revision).orElse(0L), rounds);
        });
  }

  /** Publishes if the key is at revision {@code expected}, or unconditionally if that is -1. */
  private CompletionStage<Long> publish(String bucket, Operation operation, long expected) {
    MessageId.Request number = numbers.next();
    String id = number.client() + "-" + number.sequence();
    List<String> headers = headers(operation, expected, id);
    Bytes value = operation instanceof Operation.Put put ? put.value() : Bytes.EMPTY;
    var message = new Outgoing(StreamJson.keyPrefix(bucket) + operation.key(), headers, value);
    var target = new Target(bucket, operation.key(), Math.max(0, expected), null);
    List<Condition> conditions =
        expected > 0 ? List.of(new Condition.KeyAt(operation.key(), expected)) : List.of();
    boolean renews = LockWrites.renews(operation);
    Lane lane =
        renews || LockWrites.releasesPlainLock(operation, conditions) ? Lane.RESERVED : Lane.NORMAL;
    var call =
        new Call(
            () -> "write " + target,
            lane,
            Effect.IDEMPOTENT,
            left -> message,
            () -> streams.bucketState(bucket, Lane.RESERVED));
    return requester
        // The TTL of such a lease is the bucket's, which is not known here.
        .send(call.writing(value.length()).renewing(renews ? Duration.ZERO : null))
        .whenComplete((reply, failure) -> numbers.settle(number))
        .thenCompose(reply -> {
          boolean perhapsOurs =
              reply.attempts() > 1 && reply.error().filter(WireErrors::isWrongRevision).isPresent();
          return perhapsOurs
              ? resolve(target, id)
              : CompletableFuture.completedFuture(HoldfastWrites.acknowledged(reply, target));
        });
  }

  /** Determines whether a retry failed its condition because an earlier attempt succeeded. */
  private CompletionStage<Long> resolve(Target target, String id) {
    return reads
        .newest(target.bucket(), target.key(), Consistency.LINEARIZABLE)
        .thenApply(found -> {
          Optional<Entry> ours =
              found.filter(entry -> entry.headers().first(MESSAGE_ID).orElse("").equals(id));
          return ours.orElseThrow(() ->
                  new IndeterminateException(
                      "write "
                          + target
                          + ": a reply was lost and the key has since changed, so "
                          + "the write may have been applied; read the key before "
                          + "retrying"))
              .revision();
        });
  }

  private static List<String> headers(Operation operation, long expected, String id) {
    var headers = new ArrayList<String>();
    if (operation instanceof Operation.Delete) {
      headers.addAll(List.of("KV-Operation", "DEL"));
    } else if (operation instanceof Operation.Purge) {
      headers.addAll(List.of("KV-Operation", "PURGE", "Nats-Rollup", "sub"));
    } else if (((Operation.Put) operation).rollup() == Operation.Rollup.KEY) {
      headers.addAll(List.of("Nats-Rollup", "sub"));
    }
    if (expected >= 0) {
      headers.addAll(List.of("Nats-Expected-Last-Subject-Sequence", Long.toString(expected)));
    }
    if (operation.ttl().isFinite()) {
      // Round up to whole seconds, so that nothing expires early.
      headers.addAll(List.of("Nats-TTL", (operation.ttl().nanos() - 1) / 1_000_000_000L + 1 + "s"));
    } else if (operation.ttl().nanos() < 0) {
      headers.addAll(List.of("Nats-TTL", "never"));
    }
    headers.addAll(List.of(MESSAGE_ID, id));
    for (String name : operation.headers().names().stream().distinct().toList()) {
      operation.headers().all(name).forEach(value -> headers.addAll(List.of(name, value)));
    }
    return headers;
  }
}
