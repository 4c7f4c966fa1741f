package io.holdfast.net.server.internal.jetstream.get;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.net.server.internal.connection.Reply;
import io.holdfast.net.server.internal.connection.Request;
import io.holdfast.net.server.internal.connection.RequestService;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import io.holdfast.net.server.internal.jetstream.wire.ApiRequest;
import io.holdfast.net.server.internal.jetstream.wire.ApiService;
import io.holdfast.net.server.internal.jetstream.wire.EntryMessage;
import io.holdfast.net.server.internal.jetstream.wire.StoreReads;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import org.jspecify.annotations.Nullable;

/**
 * Handles {@code $JS.API.DIRECT.GET.<stream>[.<subject>]}. Unlike nats-server, it waits for the
 * read barrier, so it sees every acknowledged write (guarantee G1). Thread-safe.
 */
public final class DirectGet implements RequestService {
  private static final String PREFIX = "$JS.API.DIRECT.GET.";

  private final StoreReads reads;
  private final DirectBatches batches;

  public DirectGet(StoreReads reads, DirectBatches batches) {
    this.reads = reads;
    this.batches = batches;
  }

  @Override
  public boolean handles(String subject) {
    return subject.startsWith(PREFIX);
  }

  @Override
  public void handle(Request request, Reply reply) {
    String arguments = request.subject().substring(PREFIX.length());
    var call = new ApiRequest(arguments, request, reply);
    StreamName name = StreamName.ofStream(call.firstArgument());
    if (name == null) {
      reply.noResponders();
      return;
    }
    if (ApiService.wantsHigherLevel(request.headers())) {
      status(reply, "412 Required Api Level");
      return;
    }
    DirectRequest wanted;
    try {
      wanted = DirectRequest.parse(call);
    } catch (ApiError error) {
      status(reply, refusal(error));
      return;
    }
    reads
        .forRequest(reply)
        .afterBarrier(() -> answer(name, wanted, reply))
        .exceptionally(failure -> {
          reply.noResponders();
          if (reads.store().isIsolatedByFullDisk()) {
            reply.sendAway();
          }
          return false;
        });
  }

  /** Converts an error to a status line. Errors with {@code err_code} 0 already have that form. */
  private static String refusal(ApiError error) {
    if (error.errCode() == 0) {
      return error.code() + " " + error.description();
    }
    return "408 " + (error.errCode() == 10025 ? "Malformed Request" : error.description());
  }

  private boolean answer(StreamName name, DirectRequest wanted, Reply reply) {
    BucketView bucket = reads.view(name);
    if (bucket == null || !bucket.config().flags().allowDirect()) {
      reply.noResponders();
      return false;
    }
    if (!(wanted instanceof DirectRequest.One one)) {
      batches.answer(name, bucket, wanted, reply);
      return true;
    }
    var _ =
        one.selector()
            .find(name, bucket, reply, batches.scans())
            .thenAccept(found -> send(name, one, found.orElse(null), reply))
            .exceptionally(failure -> {
              reply.noResponders();
              return null;
            });
    return true;
  }

  private static void send(
      StreamName name, DirectRequest.One one, @Nullable Entry entry, Reply reply) {
    if (entry == null) {
      status(reply, "404 Message Not Found");
      return;
    }
    reply.send(
        one.omitHeaders()
            ? EntryMessage.directHeaders(name, entry, Bytes.EMPTY, "")
            : EntryMessage.directHeaders(name, entry),
        entry.value());
  }

  /** Sends a reply that contains only a status line. */
  public static void status(Reply reply, String line) {
    reply.send(Headers.ofBlock(Bytes.utf8("NATS/1.0 " + line + "\r\n\r\n")), Bytes.EMPTY);
  }
}
