package io.holdfast.net.jetstream;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.kv.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;

/**
 * A consumer's configuration as returned in responses. Stored as JSON, a third of the size of a map, because there may be thousands of consumers. Immutable.
 */
final class ConsumerEcho {
  private final Bytes json;

  private ConsumerEcho(Bytes json) {
    this.json = json;
  }

  static ConsumerEcho of(Map<String, Object> fields) {
    try {
      return new ConsumerEcho(Bytes.wrap(JSON.std.asBytes(fields)));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the configuration of a consumer", e);
    }
  }

  
  Bytes json() {
    return json;
  }

  
  Map<String, Object> fields() {
    return RequestBody.parse(json).toMap();
  }

  /**
 * Compares the configurations, ignoring field order.
 */
  boolean equalTo(ConsumerEcho other) {
    return json.equals(other.json) || fields().equals(other.fields());
  }
}
