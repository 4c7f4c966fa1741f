package io.holdfast.kv.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Headers;
import io.holdfast.kv.Operation;
import io.holdfast.kv.internal.text.HeaderText;
import java.util.Arrays;

/**
 * Stores the user who wrote an entry in the last line of its headers. The state machine depends on
 * this form, so it may not change.
 */
public final class AuthorHeader {
  /** The name of the header, whose value is a {@link HeaderText}. */
  public static final String NAME = HeaderText.AUTHOR;

  private static final String LINE_END = "\r\n";
  private static final String VERSION_LINE = "NATS/1.0" + LINE_END;
  private static final String START = NAME + ":";

  /** The bytes of a header block without lines. */
  private static final int FRAME_BYTES = VERSION_LINE.length() + LINE_END.length();

  private AuthorHeader() {}

  /**
   * Returns whether a reader could take this header line for the author. Some NATS clients also end
   * a line at a CR or LF that stands alone.
   */
  public static boolean isAuthor(String line) {
    if (line.indexOf('\n') >= 0 || line.indexOf('\r') >= 0) {
      return line.lines().anyMatch(AuthorHeader::isAuthor);
    }
    int colon = line.indexOf(':');
    return colon >= NAME.length() && line.substring(0, colon).strip().equalsIgnoreCase(NAME);
  }

  /** Returns the headers with this author and no other. An empty author means none. */
  public static Headers set(Headers headers, String author) {
    Headers rest = remove(headers);
    return author.isEmpty() ? rest : rest.plus(NAME, HeaderText.encode(author));
  }

  /** Returns the operation with this author and no other. An empty author means none. */
  public static Operation set(Operation operation, String author) {
    return OperationHeaders.replace(operation, set(operation.headers(), author));
  }

  /** Returns the headers without an author. */
  public static Headers remove(Headers headers) {
    if (headers.isEmpty()) {
      return headers;
    }
    String block = new String(headers.block().toArray(), ISO_8859_1);
    var kept = new StringBuilder(block.length());
    for (String line : block.split(LINE_END, -1)) {
      if (!isAuthor(line)) {
        kept.append(line).append(LINE_END);
      } else if (kept.isEmpty()) {
        kept.append(VERSION_LINE);
      }
    }
    kept.setLength(kept.length() - LINE_END.length());
    return kept.length() == FRAME_BYTES
        ? Headers.NONE
        : Headers.ofBlock(Bytes.wrap(kept.toString().getBytes(ISO_8859_1)));
  }

  /** Returns the first {@link #bytesWithout} bytes of stored headers, as a complete block. */
  public static Bytes blockWithout(Headers headers) {
    int length = bytesWithout(headers);
    if (length == headers.block().length()) {
      return headers.block();
    }
    byte[] block = Arrays.copyOf(headers.block().toArray(), length);
    if (length > 0) {
      block[length - 2] = '\r';
      block[length - 1] = '\n';
    }
    return Bytes.wrap(block);
  }

  /**
   * Returns the size of stored headers without their author. Allocates nothing. It skips only the
   * exact form, which no client can store, so that replicas of earlier releases count the same.
   */
  public static int bytesWithout(Headers headers) {
    Bytes block = headers.block();
    int end = block.length() - 2 * LINE_END.length();
    int start = end;
    while (start > 0 && block.at(start - 1) != '\n') {
      start--;
    }
    if (end - start < START.length() || start == 0 || block.at(start - 2) != '\r') {
      return block.length();
    }
    for (int i = 0; i < START.length(); i++) {
      if (block.at(start + i) != START.charAt(i)) {
        return block.length();
      }
    }
    int rest = start + LINE_END.length();
    return rest == FRAME_BYTES ? 0 : rest;
  }
}
