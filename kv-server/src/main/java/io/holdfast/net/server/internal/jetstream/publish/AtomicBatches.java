package io.holdfast.net.server.internal.jetstream.publish;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.net.server.internal.access.Authorship;
import io.holdfast.net.server.internal.access.ChangeAudit;
import io.holdfast.net.server.internal.connection.Reply;
import io.holdfast.net.server.internal.connection.Request;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import io.holdfast.net.server.internal.jetstream.wire.PublishHeaders;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Implements atomic batch publishing (NATS ADR-50). Messages are staged until one commits the
 * batch. They are then applied as one write at consecutive revisions, with all conditions checked
 * against the state before the batch. Thread-safe.
 */
public final class AtomicBatches {
  static final String ID = "Nats-Batch-Id";

  private static final String SEQUENCE = "Nats-Batch-Sequence";
  private static final String COMMIT = "Nats-Batch-Commit";
  private static final String WITH_THIS_MESSAGE = "1";
  private static final String WITHOUT_THIS_MESSAGE = "eob";
  private static final int MAX_ID = 64;

  private final LocalStore store;
  private final StagedBatches staged;

  public AtomicBatches(LocalStore store, StagedBatches staged) {
    this.store = store;
    this.staged = staged;
  }

  /** Returns whether the headers contain a batch id. */
  static boolean isBatchMessage(PublishHeaders headers) {
    String id = headers.get(ID);
    return id != null && !id.isEmpty();
  }

  /** Handles one message of a batch. An empty reply confirms that it was staged. */
  void handle(
      StreamName name,
      PublishHeaders headers,
      StagedBatches.Staged message,
      Request request,
      Reply reply) {
    BucketView bucket = store.view().bucket(name.bucket());
    if (bucket == null) {
      reply.noResponders();
      return;
    }
    try {
      Command.Write whole = next(name, bucket.config(), headers, message);
      if (whole == null) {
        reply.send(Bytes.EMPTY);
      } else {
        commit(name, headers.required(ID), whole, request, reply);
      }
    } catch (ApiError e) {
      reply.send(PubAck.error(name, e));
    }
  }

  /** Stages a message. Returns the batch's write if the message commits it, otherwise null. */
  private Command.@Nullable Write next(
      StreamName name, BucketConfig config, PublishHeaders headers, StagedBatches.Staged message) {
    if (!config.flags().atomicBatches()) {
      throw new ApiError(400, 10174, "atomic publish is disabled");
    }
    String id = headers.required(ID);
    if (id.length() > MAX_ID) {
      throw new ApiError(400, 10179, "atomic publish batch ID is invalid");
    }
    String text = headers.get(SEQUENCE);
    OptionalLong sequence = text == null ? OptionalLong.empty() : PublishHeaders.number(text);
    if (sequence.isEmpty()) {
      throw new ApiError(400, 10175, "atomic publish sequence is missing");
    }
    String commit = headers.get(COMMIT);
    var batch = new StagedBatches.Id(name, id);
    if (commit == null) {
      staged.add(batch, sequence.getAsLong(), message);
      return null;
    }
    boolean withThis = commit.equals(WITH_THIS_MESSAGE);
    if (!withThis && !commit.equals(WITHOUT_THIS_MESSAGE)) {
      staged.drop(batch);
      throw new ApiError(400, 10200, "atomic publish batch commit is invalid");
    }
    return BatchWrite.of(
        staged.complete(batch, sequence.getAsLong(), withThis ? message : null).stream()
            .map(each -> each.write().get())
            .toList());
  }

  private void commit(
      StreamName name, String id, Command.Write whole, Request request, Reply reply) {
    CompletionStage<Outcome> submitted = store.submit(Authorship.of(store, whole, request.user()));
    submitted.whenComplete((outcome, failure) -> {
      if (failure != null) {
        reply.send(PubAck.error(name, ApiError.ofPublish(failure)));
        if (store.isIsolatedByFullDisk()) {
          reply.sendAway();
        }
      } else {
        ChangeAudit.record(store, whole, outcome, request.user(), request.client());
        answer(name, id, whole, outcome, reply);
      }
    });
  }

  private static void answer(
      StreamName name, String id, Command.Write whole, Outcome outcome, Reply reply) {
    if (outcome instanceof Outcome.Written written) {
      reply.send(
          PubAck.storedBatch(
              name, written.lastRevision(), written.duplicate(), id, written.operations()));
    } else if (outcome instanceof Outcome.Refused refused) {
      PublishService.refuse(name, refused.refusal(), whole.conditions(), reply);
    } else {
      throw new IllegalStateException("unexpected outcome of a batch: " + outcome);
    }
  }
}
