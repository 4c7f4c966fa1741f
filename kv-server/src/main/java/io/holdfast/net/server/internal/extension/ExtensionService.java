package io.holdfast.net.server.internal.extension;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Capabilities;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.RequestRules;
import io.holdfast.kv.internal.SimilarKeys;
import io.holdfast.kv.internal.engine.log.Sender;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.internal.json.MalformedJsonException;
import io.holdfast.net.internal.wire.ExtensionSubject;
import io.holdfast.net.internal.wire.GetRequest;
import io.holdfast.net.internal.wire.InfoReply;
import io.holdfast.net.internal.wire.KeepAliveJson;
import io.holdfast.net.internal.wire.ListRequest;
import io.holdfast.net.internal.wire.LockBuckets;
import io.holdfast.net.internal.wire.RangeJson;
import io.holdfast.net.internal.wire.SeenCheck;
import io.holdfast.net.internal.wire.SeenRevision;
import io.holdfast.net.internal.wire.TxnRequest;
import io.holdfast.net.internal.wire.Version;
import io.holdfast.net.server.internal.access.AuditLog;
import io.holdfast.net.server.internal.access.ExtensionAuthorizer;
import io.holdfast.net.server.internal.connection.Reply;
import io.holdfast.net.server.internal.connection.Request;
import io.holdfast.net.server.internal.connection.RequestService;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Serves the wire extension from a local store. Thread-safe and non-blocking.
 *
 * <p>Requests are parsed on the event loop, which also serves single-key reads. Transaction replies
 * are built on the apply thread. Listings and large replies are encoded on {@code readers}.
 */
public final class ExtensionService implements RequestService {
  private static final Log log = Log.of(ExtensionService.class);

  private final LocalStore store;
  private final TransactionHandler writes;
  private final ReadHandler reads;
  private final Supplier<String> leader;
  private final Supplier<String> cluster;
  private final String directoryId;

  /**
   * Creates the service for a standalone server.
   *
   * @param store the store to serve
   * @param readers encodes listings and large replies
   * @param maxReplyBytes the server's {@code max_payload}
   */
  public ExtensionService(LocalStore store, Executor readers, int maxReplyBytes) {
    this(store, readers, maxReplyBytes, () -> "", () -> InfoReply.STANDALONE, "");
  }

  /**
   * Creates the service for a node.
   *
   * @param leader supplies the leader's client address; see {@link InfoReply#leader}
   * @param cluster supplies the cluster's ID; see {@link InfoReply#cluster}
   * @param directoryId the directory's ID, or empty for a store in memory
   */
  public ExtensionService(
      LocalStore store,
      Executor readers,
      int maxReplyBytes,
      Supplier<String> leader,
      Supplier<String> cluster,
      String directoryId) {
    this.directoryId = directoryId;
    this.leader = leader;
    this.cluster = cluster;
    this.store = store;
    this.writes = new TransactionHandler(store);
    this.reads = new ReadHandler(store, readers, maxReplyBytes);
  }

  @Override
  public boolean handles(String subject) {
    return subject.startsWith(ExtensionSubject.PREFIX);
  }

  @Override
  public void handle(Request request, Reply reply) {
    var subject = ExtensionSubject.parse(request.subject());
    if (subject.isEmpty()) {
      reply.noResponders();
      return;
    }
    answer(subject.get(), request, reply)
        .whenComplete(
            (body, failure) -> reply.send(failure == null ? body : refusal(request, failure)));
  }

  @Override
  public void denied(Request request, Reply reply) {
    if (ExtensionSubject.parse(request.subject())
        .filter(each -> each.verb() == ExtensionSubject.Verb.TXN)
        .isPresent()) {
      try {
        var _ = sender(JsonFields.parse(request.payload()), reply);
      } catch (MalformedJsonException | InvalidArgumentException malformed) {
        // It belongs to no chain.
      }
    }
  }

  /** Appends a transaction to its client's chain of writes. */
  private static Sender sender(JsonFields fields, Reply reply) {
    return reply.sender(TxnRequest.id(fields), fields.number("after", -1));
  }

  private CompletionStage<Bytes> answer(ExtensionSubject subject, Request request, Reply reply) {
    try {
      var fields = JsonFields.parse(request.payload());
      if (!Version.isSupported(fields)) {
        return CompletableFuture.completedFuture(Version.refusal(fields).toReply());
      }
      String bucket = subject.bucket();
      ExtensionAuthorizer authorizer =
          request.permissions().isAll()
              ? null
              : new ExtensionAuthorizer(request.permissions(), request.subject(), bucket);
      return switch (subject.verb()) {
        case INFO ->
            LockBuckets.isRequest(fields)
                ? reads.lockBuckets(request.permissions())
                : info(fields, request, reply);
        case TXN -> {
          // First, because a write that is refused for good must not break its chain.
          Sender sender = sender(fields, reply);
          if (KeepAliveJson.isRequest(fields)) {
            var renewals = KeepAliveJson.renewals(fields);
            RequestRules.checkRenewals(renewals);
            if (authorizer != null) {
              authorizer.checkKeepAlive(renewals);
            }
            boolean standalone = cluster.get().equals(InfoReply.STANDALONE);
            yield reply.trackWrite(writes.keepAlive(bucket, renewals, fields, sender, standalone));
          }
          var txn = TxnRequest.read(fields);
          if (authorizer != null) {
            authorizer.checkTransaction(txn.transaction());
          }
          yield reply.trackWrite(
              writes.transact(bucket, txn, request.user(), request.client(), sender));
        }
        case STATUS -> {
          if (authorizer != null) {
            authorizer.checkStatus();
          }
          yield reads.status(bucket);
        }
        case GET -> {
          var get = GetRequest.read(fields);
          if (authorizer != null) {
            authorizer.checkGet(get.key(), get.revision() != 0, servesDirectGets(bucket));
          }
          yield reads.get(bucket, get, reply);
        }
        case LIST -> {
          var list = ListRequest.read(fields);
          boolean similar = fields.has("like");
          if (authorizer != null) {
            authorizer.checkList(similar ? List.of(">") : list.filters());
          }
          if (similar) {
            yield reads.similar(bucket, new SimilarKeys(fields.texts("like")), reply);
          }
          yield fields.flag("digest")
              ? reads.digest(bucket, list.filters(), reply)
              : reads.list(bucket, list, RangeJson.read(fields, list.filters()), reply);
        }
      };
    } catch (MalformedJsonException | InvalidArgumentException | UnauthorisedException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private boolean servesDirectGets(String bucket) {
    var view = store.view().bucket(bucket);
    return view != null && view.config().flags().allowDirect();
  }

  private CompletionStage<Bytes> info(JsonFields fields, Request request, Reply reply) {
    CompletionStage<SeenCheck> seen =
        SeenChecker.check(store, SeenRevision.read(fields), request.permissions());
    if (!fields.flag("wait")) {
      return seen.thenApply(check -> info(check, true));
    }
    // An election ends the wait of all clients at once, which must not hold up the apply thread.
    return store
        .readBarrier()
        .handleAsync((passed, failure) -> failure == null, reply.eventLoopOr(Runnable::run))
        .thenCombine(seen, (reached, check) -> info(check, reached));
  }

  private Bytes info(SeenCheck seen, boolean reachedLeader) {
    Capabilities given = store.capabilities();
    boolean ready = reachedLeader && store.writeRefusal().isEmpty();
    return new InfoReply(
            Version.CURRENT,
            given.durability(),
            given.description(),
            ready,
            leader.get(),
            cluster.get(),
            store.view().lockDelay(store.leaseNow().nanos()).toMillis())
        .toReply(directoryId, seen);
  }

  /** Returns the error reply, and logs denials and internal errors. */
  static Bytes refusal(Request request, Throwable failure) {
    Throwable cause = Waiting.causeOf(failure);
    if (cause instanceof UnauthorisedException) {
      AuditLog.denied(request.client(), String.valueOf(cause.getMessage()));
    }
    if (!(cause instanceof HoldfastException || cause instanceof MalformedJsonException)) {
      log.error("Request to {} failed with an internal error", request.subject(), cause);
    }
    return ErrorMapper.of(cause).toReply();
  }
}
