package io.holdfast.net.server.internal.jetstream.consumer.config;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.kv.Bytes;
import io.holdfast.net.server.internal.jetstream.wire.RequestBody;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;

/**
 * A consumer's configuration as returned in responses. Stored as JSON, a third of the size of a
 * map, because there may be thousands of consumers. Immutable.
 */
public final class ConsumerConfigJson {
  private final Bytes json;

  private ConsumerConfigJson(Bytes json) {
    this.json = json;
  }

  public static ConsumerConfigJson of(Map<String, Object> fields) {
    try {
      return new ConsumerConfigJson(Bytes.wrap(JSON.std.asBytes(fields)));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the configuration of a consumer", e);
    }
  }

  public Bytes json() {
    return json;
  }

  public Map<String, Object> fields() {
    return RequestBody.parse(json).toMap();
  }

  /** Compares the configurations, ignoring field order. */
  public boolean equalTo(ConsumerConfigJson other) {
    return json.equals(other.json) || fields().equals(other.fields());
  }
}
