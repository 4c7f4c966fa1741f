package io.holdfast.net.server.internal.jetstream.publish;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Headers;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Operation.Rollup;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.command.Refusal;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.net.server.internal.access.Authorship;
import io.holdfast.net.server.internal.access.ChangeAudit;
import io.holdfast.net.server.internal.access.WriteAudit;
import io.holdfast.net.server.internal.connection.Reply;
import io.holdfast.net.server.internal.connection.Request;
import io.holdfast.net.server.internal.connection.RequestService;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import io.holdfast.net.server.internal.jetstream.wire.EntryMessage;
import io.holdfast.net.server.internal.jetstream.wire.PublishHeaders;
import io.holdfast.net.server.internal.jetstream.wire.RefusalMapper;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Converts each publish to {@code $KV.<bucket>.<key>} into a write and replies with a PubAck.
 * Writes from one connection are applied in publish order. Thread-safe.
 */
public final class PublishService implements RequestService {
  private static final String AFTER = "Holdfast-After";

  private final LocalStore store;
  private final AtomicBatches batches;
  private final BulkWrites bulk;

  /** Caches the last bucket name to avoid validating it on every write. */
  private volatile @Nullable StreamName latest;

  public PublishService(LocalStore store, AtomicBatches batches) {
    this.bulk = new BulkWrites(store);
    this.store = store;
    this.batches = batches;
  }

  @Override
  public boolean handles(String subject) {
    return subject.startsWith(StreamName.SUBJECT_ROOT);
  }

  @Override
  public void handle(Request request, Reply reply) {
    StreamName name = nameIn(request.subject());
    if (name == null) {
      reply.noResponders();
      return;
    }
    String key = request.subject().substring(name.prefix().length());
    if (hasEmptyToken(key)) {
      reply.noResponders();
      return;
    }
    if (request.headers().isEmpty()) {
      submit(
          name,
          Command.Write.of(name.bucket(), Operation.Put.of(key, request.payload())),
          -1,
          request,
          reply);
      return;
    }
    try {
      PublishHeaders headers = PublishHeaders.parse(request.headers());
      if (AtomicBatches.isBatchMessage(headers)) {
        batches.handle(name, headers, staged(name, key, headers, request), request, reply);
      } else {
        Command.Write write = write(name, key, headers, request);
        if (headers.has(BulkWrites.IMPORT)) {
          bulk.importEntry(name, write, headers, request, reply);
        } else if (BulkWrites.isWildcardPurge(write)) {
          bulk.purge(name, key, request, reply);
        } else {
          WriteAudit.record(store, write, request.client());
          submit(name, write, after(headers), request, reply);
        }
      }
    } catch (ApiError e) {
      // A client retries a write to a missing bucket.
      if (store.view().bucket(name.bucket()) != null) {
        skip(request, reply);
      }
      refuse(name, e, reply);
    }
  }

  @Override
  public void denied(Request request, Reply reply) {
    skip(request, reply);
  }

  /** Keeps a write that is refused for good from breaking its chain. */
  private static void skip(Request request, Reply reply) {
    if (request.headers().isEmpty()) {
      return;
    }
    try {
      PublishHeaders headers = PublishHeaders.parse(request.headers());
      var _ = reply.sender(headers.messageId(), after(headers));
    } catch (ApiError malformed) {
      // It belongs to no chain.
    }
  }

  private StagedBatches.Staged staged(
      StreamName name, String key, PublishHeaders headers, Request request) {
    long bytes = request.headers().block().length() + (long) request.payload().length();
    return new StagedBatches.Staged(() -> write(name, key, headers, request), key.length() + bytes);
  }

  private static long after(PublishHeaders headers) {
    String text = headers.get(AFTER);
    return text == null
        ? -1
        : PublishHeaders.number(text)
            .orElseThrow(() ->
                ApiError.malformedExtension(AFTER + " '" + text + "' is not a request number"));
  }

  private void submit(
      StreamName name, Command.Write write, long after, Request request, Reply reply) {
    String user = request.user();
    String client = request.client();
    CompletionStage<Outcome> submitted =
        reply.trackWrite(
            store.submit(Authorship.of(store, write, user), reply.sender(write.id(), after)));
    submitted.whenComplete((outcome, failure) -> {
      if (failure != null) {
        refuse(name, ApiError.ofPublish(failure), reply);
        if (store.isIsolatedByFullDisk()) {
          reply.sendAway();
        }
      } else {
        ChangeAudit.record(store, write, outcome, user, client);
        answer(name, write, outcome, reply);
      }
    });
  }

  /** Returns the stream for a subject, or null if the bucket name is invalid. */
  private @Nullable StreamName nameIn(String subject) {
    StreamName recent = latest;
    if (recent != null && subject.startsWith(recent.prefix())) {
      return recent;
    }
    int from = StreamName.SUBJECT_ROOT.length();
    int dot = subject.indexOf('.', from);
    StreamName name = dot < 0 ? null : StreamName.ofBucket(subject.substring(from, dot));
    latest = name;
    return name;
  }

  private static boolean hasEmptyToken(String key) {
    return key.isEmpty() || key.startsWith(".") || key.endsWith(".") || key.contains("..");
  }

  /** A missing bucket is reported as "no responders" even if the publish is also invalid. */
  private void refuse(StreamName name, ApiError error, Reply reply) {
    if (error.code() == 400 && store.view().bucket(name.bucket()) == null) {
      reply.noResponders();
    } else {
      reply.send(PubAck.error(name, error));
    }
  }

  /** Replies to a write that the state machine rejected. */
  static void refuse(StreamName name, Refusal refusal, List<Condition> conditions, Reply reply) {
    if (refusal.code() == Refusal.Code.BUCKET_NOT_FOUND) {
      reply.noResponders();
    } else {
      reply.send(PubAck.error(name, RefusalMapper.ofWrite(refusal, conditions)));
    }
  }

  private static void answer(StreamName name, Command.Write write, Outcome outcome, Reply reply) {
    if (outcome instanceof Outcome.Written written) {
      reply.send(PubAck.stored(name, written.lastRevision(), written.duplicate()));
    } else if (outcome instanceof Outcome.Refused refused) {
      Refusal refusal = refused.refusal();
      if (write.id() instanceof MessageId.Request && isLimit(refusal)) {
        reply.send(
            PubAck.overLimit(name, RefusalMapper.ofWrite(refusal, write.conditions()), refusal));
      } else {
        refuse(name, refusal, write.conditions(), reply);
      }
    } else {
      throw new IllegalStateException("unexpected outcome of a write: " + outcome);
    }
  }

  private static boolean isLimit(Refusal refusal) {
    return switch (refusal.code()) {
      case VALUE_TOO_LARGE, BUCKET_FULL, QUOTA_EXCEEDED -> true;
      default -> false;
    };
  }

  private Command.Write write(
      StreamName name, String key, PublishHeaders headers, Request request) {
    var conditions = PublishConditions.read(name, key, headers);
    UnsupportedHeader.rejectIfPresent(headers);
    Rollup rollup = rollup(headers);
    if (request.headers().block().length() > Headers.MAX_BLOCK_BYTES) {
      throw new ApiError(400, 10097, "header size exceeds maximum allowed of 64k");
    }
    Operation operation = operation(name, key, rollup, request.payload(), headers);
    return new Command.Write(
        name.bucket(), conditions, List.of(operation), headers.messageId(), notAfter(headers));
  }

  private Operation operation(
      StreamName name, String key, Rollup rollup, Bytes payload, PublishHeaders headers) {
    boolean hasTtl = headers.has(EntryMessage.TTL);
    PublishTtl ttl = PublishTtl.read(headers, hasTtl ? store.view().bucket(name.bucket()) : null);
    @Nullable LeaseRef owner = headers.lease();
    if (isMarker(headers) && rollup != Rollup.BUCKET) {
      if (owner != null) {
        throw ApiError.malformedExtension(
            "Holdfast-Lease: a delete or purge marker cannot be owned by a lease");
      }
      if (!payload.isEmpty()) {
        throw ApiError.badRequest(
            "a delete or purge marker must have an empty body, got " + payload.length() + " bytes");
      }
      // Only a rollup removes history, regardless of KV-Operation. The headers are stored as sent.
      return rollup == Rollup.KEY
          ? new Operation.Purge(key, ttl.headers(), ttl.ttl())
          : new Operation.Delete(key, ttl.headers(), ttl.ttl());
    }
    return new Operation.Put(key, payload, ttl.headers(), ttl.ttl(), owner, rollup);
  }

  private static boolean isMarker(PublishHeaders headers) {
    String operation = headers.get(EntryMessage.OPERATION);
    return "DEL".equals(operation)
        || "PURGE".equals(operation)
        || headers.has(EntryMessage.MARKER_REASON);
  }

  private static Rollup rollup(PublishHeaders headers) {
    String text = headers.get(EntryMessage.ROLLUP);
    if (text == null || text.isEmpty()) {
      return Rollup.NONE;
    }
    if (headers.rollup("sub")) {
      return Rollup.KEY;
    }
    if (headers.rollup("all")) {
      return Rollup.BUCKET;
    }
    throw new ApiError(500, 10111, "rollup value invalid: \"" + text + "\"");
  }

  private LeaseTime notAfter(PublishHeaders headers) {
    OptionalLong millis = headers.millis("Holdfast-Timeout");
    return millis.isPresent()
        ? store.leaseNow().plusNanos(millis.getAsLong() * 1_000_000)
        : LeaseTime.NEVER;
  }
}
