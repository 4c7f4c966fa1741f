package io.holdfast.net.server.internal.jetstream.wire;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Entry;
import io.holdfast.kv.EntryKind;
import io.holdfast.kv.Headers;
import io.holdfast.kv.MarkerReason;
import io.holdfast.kv.Ttl;
import io.holdfast.net.internal.wire.GoDuration;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;

/**
 * Builds the NATS headers of an entry. Stored headers are preserved byte for byte. Markers written
 * through other APIs get the headers that NATS clients expect.
 */
public final class EntryMessage {
  public static final String OPERATION = "KV-Operation";
  public static final String MARKER_REASON = "Nats-Marker-Reason";
  public static final String TTL = "Nats-TTL";
  public static final String ROLLUP = "Nats-Rollup";
  static final String LEASE = "Holdfast-Lease";
  static final String HOLDFAST_REASON = "Holdfast-Marker-Reason";
  private static final String EXACT_TTL = "Holdfast-TTL";
  private static final long MILLI_NANOS = 1_000_000;
  private static final long SECOND_NANOS = 1_000_000_000;

  private EntryMessage() {}

  /** Returns the headers that clients receive with {@code entry}. */
  public static Headers headers(Entry entry) {
    Headers result = kindAndOwner(entry);
    Ttl ttl = entry.ttl();
    if (ttl.equals(Ttl.NONE)) {
      return result;
    }
    if (result.first(TTL).isEmpty()) {
      result =
          result.plus(
              TTL,
              ttl.isFinite()
                  ? GoDuration.format(Duration.ofSeconds(roundUp(ttl, SECOND_NANOS)))
                  : "never");
    }
    return ttl.isFinite() && ttl.nanos() % SECOND_NANOS != 0
        ? result.plus(EXACT_TTL, Long.toString(roundUp(ttl, MILLI_NANOS)))
        : result;
  }

  private static long roundUp(Ttl ttl, long unitNanos) {
    return (ttl.nanos() - 1) / unitNanos + 1;
  }

  private static Headers kindAndOwner(Entry entry) {
    Headers stored = entry.headers();
    if (!entry.isMarker()) {
      var owner = entry.owner();
      return owner.isPresent() ? stored.plus(LEASE, owner.get().toString()) : stored;
    }
    if (stored.first(OPERATION).isPresent() || stored.first(MARKER_REASON).isPresent()) {
      return stored;
    }
    if (entry.reason() == MarkerReason.EXPIRED) {
      return stored.plus(MARKER_REASON, "MaxAge").plus(ROLLUP, "sub");
    }
    if (entry.kind() == EntryKind.DELETE && entry.reason() == MarkerReason.CLIENT) {
      return stored.plus(OPERATION, "DEL");
    }
    Headers purge = stored.plus(OPERATION, "PURGE");
    return entry.reason() == MarkerReason.CLIENT
        ? purge.plus(ROLLUP, "sub")
        : purge.plus(HOLDFAST_REASON, "lease_ended");
  }

  /**
   * Returns the headers of a direct get response: the entry's own, then stream, subject, sequence
   * and time.
   */
  public static Headers directHeaders(StreamName stream, Entry entry) {
    return directHeaders(stream, entry, headers(entry).block(), "");
  }

  /**
   * Returns direct get headers with extra lines.
   *
   * @param stored the header block to start with, possibly empty
   * @param lines the extra header lines, each preceded by CRLF
   */
  public static Headers directHeaders(StreamName stream, Entry entry, Bytes stored, String lines) {
    // Built in one pass because every get runs this. No value can contain a line break.
    var text = new StringBuilder(192);
    if (stored.isEmpty()) {
      text.append("NATS/1.0\r\n");
    }
    text.append("Nats-Stream: ").append(stream.stream());
    text.append("\r\nNats-Subject: ").append(stream.prefix()).append(entry.key());
    text.append("\r\nNats-Sequence: ").append(entry.revision());
    text.append("\r\nNats-Time-Stamp: ").append(Timestamps.format(entry.createdEpochNanos()));
    byte[] more = text.append(lines).append("\r\n\r\n").toString().getBytes(StandardCharsets.UTF_8);
    if (stored.isEmpty()) {
      return Headers.ofBlock(Bytes.wrap(more));
    }
    int kept = stored.length() - 2;
    byte[] block = Arrays.copyOf(stored.toArray(), kept + more.length);
    System.arraycopy(more, 0, block, kept, more.length);
    return Headers.ofBlock(Bytes.wrap(block));
  }
}
