package io.holdfast.net.server.internal.http;

import io.holdfast.kv.Bytes;

/**
 * An HTTP response.
 *
 * @param status the status code, such as 200
 * @param contentType the media type, such as {@code text/plain; charset=utf-8}
 * @param body the response body
 */
public record Answer(int status, String contentType, Bytes body) {
  /** Creates a response with one line of plain text. */
  public static Answer text(int status, String line) {
    return new Answer(status, "text/plain; charset=utf-8", Bytes.utf8(line + "\n"));
  }

  /** Creates a JSON response with status 200. */
  public static Answer json(Bytes document) {
    return new Answer(200, "application/json", document);
  }
}
