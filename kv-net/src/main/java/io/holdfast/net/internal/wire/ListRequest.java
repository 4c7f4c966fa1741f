package io.holdfast.net.internal.wire;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyRange;
import io.holdfast.kv.Names;
import io.holdfast.kv.internal.SimilarKeys;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.internal.json.JsonFields;
import java.util.List;

/**
 * A {@code LIST} request.
 *
 * @param filters the keys or key patterns to list
 * @param values whether to include values
 * @param history whether to return all retained entries and markers instead of only current values
 */
public record ListRequest(List<String> filters, boolean values, boolean history) {
  /** Copies and validates the filters. An empty list selects all keys. */
  public ListRequest {
    filters = filters.isEmpty() ? List.of(">") : Names.checkFilters(filters);
  }

  /** Encodes this request as JSON. */
  public Bytes toBody() {
    return JsonBody.of(this::write);
  }

  /** Returns the JSON body of a range read. */
  public static Bytes toBody(List<KeyRange> ranges) {
    var listing = new ListRequest(ranges.stream().map(KeyRange::filter).toList(), true, false);
    return JsonBody.of(body -> RangeJson.write(listing.write(body), ranges));
  }

  /** Encodes a request for the entries of similar keys. */
  public static Bytes toBody(SimilarKeys similar) {
    return JsonBody.of(
        body -> new ListRequest(List.of(), true, false).write(body).texts("like", similar.keys()));
  }

  /** Encodes a request for the digest of the matching entries. */
  public static Bytes toDigestBody(List<String> filters) {
    return JsonBody.of(
        body -> new ListRequest(filters, false, false).write(body).flag("digest", true));
  }

  private JsonBody write(JsonBody body) {
    return body.number("v", Version.CURRENT)
        .texts("filters", filters)
        .flag("values", values)
        .optionalFlag("history", history);
  }

  /** Decodes a request whose version has already been checked. */
  public static ListRequest read(JsonFields fields) {
    return new ListRequest(fields.texts("filters"), fields.flag("values"), fields.flag("history"));
  }
}
