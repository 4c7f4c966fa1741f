package io.holdfast.locks.internal.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.kv.Headers;
import io.holdfast.locks.LocksOptions;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;

/**
 * The optional headers that tell an operator where a hold or ticket was requested. An empty part is
 * unknown and not stored. Each part is cut to {@link #MAX_BYTES}.
 */
public record Origin(String application, String thread, String trace) {
  /** In UTF-8, before escaping. */
  private static final int MAX_BYTES = 64;

  private static final String APPLICATION = "Lock-Application";
  private static final String THREAD = "Lock-Thread";
  private static final String TRACE = "Lock-Trace";

  static final Origin UNKNOWN = new Origin("", "", "");

  public Origin {
    application = cut(application);
    thread = cut(thread);
    trace = cut(trace);
  }

  /** Returns the origin of a call of the client with these options. */
  public static Origin of(LocksOptions options, Requester requester) {
    return new Origin(options.application(), requester.thread(), requester.trace());
  }

  static Origin in(Headers headers) {
    return new Origin(read(headers, APPLICATION), read(headers, THREAD), read(headers, TRACE));
  }

  Headers addTo(Headers headers) {
    return add(add(add(headers, APPLICATION, application), THREAD, thread), TRACE, trace);
  }

  private static String read(Headers headers, String name) {
    return headers.first(name).map(LockKeys::decode).orElse("");
  }

  private static Headers add(Headers headers, String name, String text) {
    return text.isEmpty() ? headers : headers.plus(name, LockKeys.encode(text));
  }

  private static String cut(String text) {
    if (text.getBytes(UTF_8).length <= MAX_BYTES) {
      return text;
    }
    // The encoder stops before the first character that does not fit.
    var chars = CharBuffer.wrap(text);
    UTF_8.newEncoder().encode(chars, ByteBuffer.allocate(MAX_BYTES), true);
    return text.substring(0, chars.position());
  }
}
