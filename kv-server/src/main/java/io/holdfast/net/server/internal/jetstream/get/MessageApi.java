package io.holdfast.net.server.internal.jetstream.get;

import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.server.internal.access.AuditLog;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import io.holdfast.net.server.internal.jetstream.wire.ApiRequest;
import io.holdfast.net.server.internal.jetstream.wire.EntryMessage;
import io.holdfast.net.server.internal.jetstream.wire.RefusalMapper;
import io.holdfast.net.server.internal.jetstream.wire.RequestBody;
import io.holdfast.net.server.internal.jetstream.wire.StoreReads;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import io.holdfast.net.server.internal.jetstream.wire.Timestamps;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Handles the {@code STREAM.MSG} requests, which get or delete one message. Thread-safe. */
public final class MessageApi {
  private final LocalStore store;
  private final StoreReads reads;
  private final Executor scans;

  public MessageApi(LocalStore store, StoreReads reads, Executor scans) {
    this.store = store;
    this.reads = reads;
    this.scans = scans;
  }

  public CompletionStage<Map<String, Object>> get(ApiRequest request) {
    JsonFields body = request.body();
    StreamName name = request.onlyStream();
    MessageSelector selector = MessageSelector.parse(body);
    if (selector.isEmpty()
        || selector.isContradictory()
        || body.has("batch")
        || body.has("max_bytes")) {
      throw ApiError.badRequest("");
    }
    boolean withHeaders = !body.flag("no_hdr");
    return reads
        .forRequest(request.reply())
        .bucket(name, bucket -> bucket)
        .thenCompose(bucket -> selector.find(name, bucket, request.reply(), scans))
        .thenApply(found ->
            Map.of("message", message(name, found.orElseThrow(ApiError::noMessage), withHeaders)));
  }

  private static Map<String, Object> message(StreamName name, Entry entry, boolean withHeaders) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("subject", name.prefix() + entry.key());
    json.put("seq", entry.revision());
    Headers headers = EntryMessage.headers(entry);
    if (withHeaders && !headers.isEmpty()) {
      json.put("hdrs", Base64.getEncoder().encodeToString(headers.block().toArray()));
    }
    if (!entry.value().isEmpty()) {
      json.put("data", Base64.getEncoder().encodeToString(entry.value().toArray()));
    }
    json.put("time", Timestamps.format(entry.created()));
    return json;
  }

  public CompletionStage<Map<String, Object>> delete(ApiRequest request) {
    StreamName name = request.onlyStream();
    long sequence = RequestBody.sequence(request.body(), "seq");
    AuditLog.purge(
        request.origin().client(),
        "requested a purge of revision " + sequence + " in bucket " + name.bucket());
    return store
        .submit(new Command.RemoveRevision(name.bucket(), sequence))
        .thenApply(outcome -> deleted(outcome, sequence));
  }

  private static Map<String, Object> deleted(Outcome outcome, long sequence) {
    if (outcome instanceof Outcome.Refused refused) {
      throw RefusalMapper.ofBucket(refused.refusal());
    }
    if (outcome instanceof Outcome.Removed removed && removed.count() == 0) {
      throw new ApiError(400, 10043, "sequence " + sequence + " not found");
    }
    return Map.of("success", true);
  }
}
