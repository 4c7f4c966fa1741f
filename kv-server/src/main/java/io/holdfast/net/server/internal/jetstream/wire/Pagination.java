package io.holdfast.net.server.internal.jetstream.wire;

import io.holdfast.net.internal.json.JsonFields;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Builds the paged responses of the JetStream API. */
public final class Pagination {
  private Pagination() {}

  public static int offset(JsonFields body) {
    return (int) Math.min(Integer.MAX_VALUE, Math.max(0, body.number("offset", 0)));
  }

  public static Map<String, Object> page(int total, int offset, int limit) {
    Map<String, Object> page = new LinkedHashMap<>();
    page.put("total", total);
    page.put("offset", offset);
    page.put("limit", limit);
    return page;
  }

  /** Returns the requested page of {@code all}, converting only the items on it. */
  public static <T> Map<String, Object> paged(
      String field, int limit, JsonFields body, List<T> all, Function<T, Object> show) {
    int offset = Math.min(offset(body), all.size());
    Map<String, Object> json = page(all.size(), offset, limit);
    json.put(
        field,
        all.subList(offset, Math.min(all.size(), offset + limit)).stream().map(show).toList());
    return json;
  }
}
