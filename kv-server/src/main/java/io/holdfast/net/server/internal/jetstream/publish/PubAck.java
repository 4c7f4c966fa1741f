package io.holdfast.net.server.internal.jetstream.publish;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.internal.engine.command.Refusal;
import io.holdfast.net.internal.json.WireText;
import io.holdfast.net.server.internal.jetstream.wire.ApiError;
import io.holdfast.net.server.internal.jetstream.wire.StreamName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;

/** Encodes JetStream publish acknowledgements. */
final class PubAck {
  private PubAck() {}

  /**
   * Acknowledges a message stored at {@code sequence}, by an earlier publish if {@code duplicate}.
   */
  static Bytes stored(StreamName name, long sequence, boolean duplicate) {
    // Concatenated because every write runs this. Stream names need no JSON escaping.
    String end = duplicate ? ",\"duplicate\":true}" : "}";
    return Bytes.utf8("{\"stream\":\"" + name.stream() + "\",\"seq\":" + sequence + end);
  }

  /** Acknowledges a batch whose last message is stored at {@code sequence}. */
  static Bytes storedBatch(
      StreamName name, long sequence, boolean duplicate, String batch, int count) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("stream", name.stream());
    json.put("seq", sequence);
    if (duplicate) {
      json.put("duplicate", true);
    }
    json.put("batch", WireText.writable(batch));
    json.put("count", count);
    return encode(name, json);
  }

  static Bytes error(StreamName name, ApiError error) {
    return error(name, error.json());
  }

  private static Bytes error(StreamName name, Map<String, Object> error) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("error", error);
    json.put("stream", name.stream());
    json.put("seq", 0);
    return encode(name, json);
  }

  /** Encodes a limit error with the {@code limit} and {@code found} fields for Holdfast clients. */
  static Bytes overLimit(StreamName name, ApiError error, Refusal refusal) {
    Map<String, Object> details = error.json();
    details.put("limit", refusal.expected());
    details.put("found", refusal.actual());
    return error(name, details);
  }

  private static Bytes encode(StreamName name, Map<String, Object> json) {
    try {
      return Bytes.wrap(JSON.std.asBytes(json));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write an acknowledgement for " + name.stream(), e);
    }
  }
}
