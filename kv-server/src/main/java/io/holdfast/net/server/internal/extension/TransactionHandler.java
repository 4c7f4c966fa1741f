package io.holdfast.net.server.internal.extension;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Operation;
import io.holdfast.kv.internal.ApplicationHeaders;
import io.holdfast.kv.internal.LeaseKeeper;
import io.holdfast.kv.internal.LockWrites;
import io.holdfast.kv.internal.ServerMessages;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.LeaseTime;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.command.Refusal;
import io.holdfast.kv.internal.engine.log.Sender;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.internal.wire.ErrorCode;
import io.holdfast.net.internal.wire.KeepAliveJson;
import io.holdfast.net.internal.wire.TxnReply;
import io.holdfast.net.internal.wire.TxnRequest;
import io.holdfast.net.internal.wire.WireError;
import io.holdfast.net.server.internal.access.AuditLog;
import io.holdfast.net.server.internal.access.Authorship;
import io.holdfast.net.server.internal.access.ChangeAudit;
import io.holdfast.net.server.internal.access.WriteAudit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Submits extension transactions and keep-alives to the store. Thread-safe. */
final class TransactionHandler {
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final LocalStore store;

  TransactionHandler(LocalStore store) {
    this.store = store;
  }

  /** Submits a transaction, rejecting reserved headers. */
  CompletionStage<Bytes> transact(
      String bucket, TxnRequest request, String user, String client, Sender sender) {
    var write =
        new Command.Write(
            bucket,
            request.transaction().conditions(),
            ApplicationHeaders.check(request.transaction()).operations(),
            request.id(),
            notAfter(request.timeoutMillis()));
    WriteAudit.record(store, write, client);
    return store
        .submit(Authorship.of(store, write, user), sender)
        .thenApply(outcome -> {
          if (outcome instanceof Outcome.Written written && !written.duplicate()) {
            auditEviction(write, client);
          }
          ChangeAudit.record(store, write, outcome, user, client);
          return reply(bucket, outcome);
        });
  }

  /** Submits a keep-alive, unless a node might be unable to read it. */
  CompletionStage<Bytes> keepAlive(
      String bucket,
      List<LeaseKeeper.Renewal> renewals,
      JsonFields request,
      Sender sender,
      boolean standalone) {
    if (!store.supportsFormat(Command.KeepAlive.FORMAT)) {
      return CompletableFuture.completedFuture(
          WireError.of(ErrorCode.UNKNOWN_VERSION, ServerMessages.NO_KEEP_ALIVES).toReply());
    }
    LeaseTime notAfter = notAfter(TxnRequest.timeoutMillis(request));
    return store
        .submit(
            new Command.KeepAlive(bucket, renewals, KeepAliveJson.isUrgent(request), notAfter),
            sender)
        .thenApply(outcome ->
            outcome instanceof Outcome.KeptAlive kept
                ? KeepAliveJson.reply(
                    new KeepAliveJson.Reply(kept.incarnation(), kept.revision(), kept.result()),
                    standalone)
                : reply(bucket, outcome));
  }

  /**
   * An eviction is a notice to the holder followed by the release of each permit; see the lock
   * protocol.
   */
  private static void auditEviction(Command.Write write, String client) {
    List<Operation> operations = write.operations();
    if (operations.size() > 1 && LockWrites.isEvictionNotice(operations.get(0))) {
      String lock = operations.get(operations.size() - 1).key();
      AuditLog.action(client, "evicted the holder of " + lock + " in bucket " + write.bucket());
    }
  }

  private LeaseTime notAfter(long timeoutMillis) {
    if (timeoutMillis == 0 || timeoutMillis > Long.MAX_VALUE / NANOS_PER_MILLI) {
      return LeaseTime.NEVER;
    }
    return store.leaseNow().plusNanos(timeoutMillis * NANOS_PER_MILLI);
  }

  private static Bytes reply(String bucket, Outcome outcome) {
    if (outcome instanceof Outcome.Written written) {
      return new TxnReply.Committed(
              written.incarnation(),
              written.firstRevision(),
              written.operations(),
              written.duplicate())
          .toReply();
    }
    if (outcome instanceof Outcome.Refused refused) {
      Refusal refusal = refused.refusal();
      return switch (refusal.code()) {
        case CONDITION_FAILED ->
            new TxnReply.Refused(refusal.conditionIndex(), refusal.actual()).toReply();
        case LEASE_GONE -> new TxnReply.Refused(-1, 0).toReply();
        default -> ErrorMapper.of(bucket, refusal).toReply();
      };
    }
    throw new IllegalStateException(
        "a write to bucket '" + bucket + "' had an unexpected outcome: " + outcome);
  }
}
