package io.holdfast.net.internal.wire;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Consistency;
import io.holdfast.kv.Names;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.internal.json.JsonFields;

/**
 * A {@code GET} request for one entry, which may be a delete or purge marker.
 *
 * @param key the key to read
 * @param revision the exact revision, or 0 for the latest
 * @param consistency the required read consistency
 */
public record GetRequest(String key, long revision, Consistency consistency) {
  /** Encodes this request as JSON. */
  public Bytes toBody() {
    return JsonBody.of(body -> {
      body.number("v", Version.CURRENT).text("key", key).optionalNumber("revision", revision, 0);
      if (consistency instanceof Consistency.AtLeast atLeast) {
        body.number("at_least", atLeast.revision());
      }
      body.optionalFlag("local", consistency instanceof Consistency.Local);
    });
  }

  /** Decodes a request whose version has already been checked. */
  public static GetRequest read(JsonFields fields) {
    Consistency consistency = Consistency.LINEARIZABLE;
    if (fields.flag("local")) {
      consistency = Consistency.LOCAL;
    } else if (fields.has("at_least")) {
      consistency = Consistency.atLeast(fields.number("at_least"));
    }
    return new GetRequest(
        Names.checkKey(fields.text("key")), fields.number("revision", 0), consistency);
  }
}
