package io.holdfast.locks.fencing;

import io.holdfast.kv.FencingToken;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.text.Excerpt;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the fencing token header of an HTTP request, a message or an entry:
 *
 * <pre>
 * FenceHeaders.write(held.token(), httpRequestBuilder::header);
 * FenceHeaders.read(servletRequest::getHeader);
 * </pre>
 */
public final class FenceHeaders {
  /** The name of the header. */
  public static final String NAME = "Fencing-Token";

  /** The number of characters of an invalid value that an error quotes. */
  private static final int SHOWN = 60;

  private FenceHeaders() {}

  /**
   * Writes a token as a header.
   *
   * @param token the token
   * @param header receives the header name and value
   */
  public static void write(FencingToken token, BiConsumer<String, String> header) {
    header.accept(NAME, token.toString());
  }

  /**
   * Reads the token header.
   *
   * @param headers looks up a header by name, returning null if it is absent
   * @return the token, or empty if the header is absent
   * @throws InvalidArgumentException if the value is not a token
   */
  public static Optional<FencingToken> read(Function<String, @Nullable String> headers) {
    String value = headers.apply(NAME);
    return value == null ? Optional.empty() : Optional.of(parse(value.strip()));
  }

  /**
   * Reads a mandatory token header.
   *
   * @param headers looks up a header by name, returning null if it is absent
   * @return the token
   * @throws InvalidArgumentException if the header is absent or invalid
   */
  public static FencingToken require(Function<String, @Nullable String> headers) {
    return read(headers).orElseThrow(FenceHeaders::missing);
  }

  /** {@return the exception for a request without a token} */
  public static InvalidArgumentException missing() {
    return new InvalidArgumentException(
        "header '" + NAME + "' is missing: send the fencing token of the lock in it");
  }

  private static FencingToken parse(String value) {
    try {
      return FencingToken.parse(value);
    } catch (InvalidArgumentException e) {
      throw new InvalidArgumentException(
          "header '"
              + NAME
              + "' is not a fencing token (decimal <incarnation>.<revision>): '"
              + Excerpt.of(value, SHOWN)
              + "'");
    }
  }
}
