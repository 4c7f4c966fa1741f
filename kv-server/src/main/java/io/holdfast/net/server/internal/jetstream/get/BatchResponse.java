package io.holdfast.net.server.internal.jetstream.get;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.net.server.internal.connection.Interest;
import io.holdfast.net.server.internal.connection.Router;
import io.holdfast.net.server.internal.jetstream.wire.EntryMessage;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import io.holdfast.net.server.internal.protocol.Message;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Streams a multi-message direct get response in slices, followed by an end-of-batch marker.
 * Sending pauses while the requester has a backlog (guarantee G24).
 *
 * <p>Slices may run on different threads but never overlap, so no lock is needed.
 */
final class BatchResponse {
  private static final int SLICE_ENTRIES = 64;
  private static final long SLICE_BYTES = 256 * 1024;

  private final Router router;
  private final StreamName stream;
  private final String replyTo;
  private final Supplier<@Nullable Entry> source;
  private final String endLines;
  private final boolean omitHeaders;
  private final Executor reader;

  private long messagesLeft;
  private long bytesLeft;
  private long pending;
  private long lastSequence;

  /**
   * Creates a response that sends entries from {@code source} until it returns null.
   *
   * @param pending the expected number of entries
   * @param endLines extra headers for the end marker, each preceded by CRLF
   * @param reader runs the later slices, off the event loop if {@code source} scans
   */
  BatchResponse(
      Router router,
      StreamName stream,
      String replyTo,
      Supplier<@Nullable Entry> source,
      Limits limits,
      long pending,
      String endLines,
      Executor reader) {
    this.router = router;
    this.stream = stream;
    this.replyTo = replyTo;
    this.source = source;
    this.messagesLeft = limits.messages();
    this.bytesLeft = limits.bytes();
    this.omitHeaders = limits.omitHeaders();
    this.pending = pending;
    this.endLines = endLines;
    this.reader = reader;
  }

  /**
   * The limits and format of a response.
   *
   * @param messages the maximum number of messages
   * @param bytes the size limit; the message that reaches it is the last
   * @param omitHeaders whether to omit stored headers
   */
  record Limits(long messages, long bytes, boolean omitHeaders) {}

  /** Sends one slice and schedules the next. */
  void send() {
    Interest interest = router.interest(replyTo);
    if (interest.isEmpty()) {
      return;
    }
    if (!interest.hasRoom()) {
      interest.whenRoom(this::resume);
      return;
    }
    long sliceBytes = SLICE_BYTES;
    for (int sent = 0; sent < SLICE_ENTRIES && sliceBytes > 0; sent++) {
      Entry entry = messagesLeft > 0 && bytesLeft > 0 ? source.get() : null;
      if (entry == null) {
        interest.deliver(end());
        return;
      }
      Message message = message(entry);
      interest.deliver(message);
      messagesLeft--;
      bytesLeft -= message.size();
      sliceBytes -= message.size();
    }
    // Yield the event loop between slices.
    interest.later(this::resume);
  }

  private void resume() {
    try {
      reader.execute(this::send);
    } catch (RejectedExecutionException busy) {
      // The end marker reports the pending entries, which the client then asks for.
      router.interest(replyTo).deliver(end());
    }
  }

  private Message message(Entry entry) {
    pending = Math.max(0, pending - 1);
    String lines = "\r\nNats-Num-Pending: " + pending + "\r\nNats-Last-Sequence: " + lastSequence;
    lastSequence = entry.revision();
    Bytes stored = omitHeaders ? Bytes.EMPTY : EntryMessage.headers(entry).block();
    Bytes headers = EntryMessage.directHeaders(stream, entry, stored, lines).block();
    return new Message(replyTo, null, headers, entry.value());
  }

  private Message end() {
    String block =
        "NATS/1.0 204 EOB\r\nNats-Num-Pending: "
            + pending
            + "\r\nNats-Last-Sequence: "
            + lastSequence
            + endLines
            + "\r\n\r\n";
    return new Message(replyTo, null, Bytes.utf8(block), Bytes.EMPTY);
  }
}
