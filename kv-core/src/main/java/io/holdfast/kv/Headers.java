package io.holdfast.kv;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The immutable headers of an entry, stored byte for byte as a NATS header block (NATS ADR-4):
 * {@code NATS/1.0}, then {@code Name: value} lines, then an empty line, each terminated by CR LF.
 * Names are case-sensitive. Order and duplicates are preserved.
 *
 * <p>{@code KV-Operation} and names starting with {@code Nats-} or {@code Holdfast-} are reserved,
 * ignoring case, because they carry entry metadata on the wire. Entries written by NATS clients may
 * contain them, but {@link Bucket} rejects them in writes. It only ignores the {@linkplain
 * Entry#author author}, which the server sets.
 */
public final class Headers {
  /** No headers. */
  public static final Headers NONE = new Headers(Bytes.EMPTY);

  /** The maximum size of a header block, in bytes. */
  public static final int MAX_BLOCK_BYTES = 65_535;

  private static final String LINE_END = "\r\n";
  private static final String VERSION_LINE = "NATS/1.0";

  /** Possible first characters of a reserved header line. Names may have leading whitespace. */
  private static final String RESERVED_BEGIN = "nNhHkK \t";

  private static final List<String> RESERVED = List.of("Nats-", "Holdfast-");
  private static final String END = "\r\n\r\n";

  private final Bytes block;

  private Headers(Bytes block) {
    this.block = block;
  }

  /**
   * Wraps a raw header block.
   *
   * @param block the block, possibly empty
   * @return the headers
   * @throws InvalidArgumentException if a nonempty block does not start with {@code NATS/1.0} and
   *     end with an empty line
   */
  public static Headers ofBlock(Bytes block) {
    if (block.isEmpty()) {
      return NONE;
    }
    if (!isFramed(block)) {
      throw new InvalidArgumentException(
          "header block of "
              + block.length()
              + " bytes must begin with NATS/1.0 and end with an empty line");
    }
    return new Headers(block);
  }

  private static boolean isFramed(Bytes block) {
    int end = block.length() - END.length();
    return end >= VERSION_LINE.length() && isAt(block, 0, VERSION_LINE) && isAt(block, end, END);
  }

  private static boolean isAt(Bytes block, int from, String text) {
    for (int i = 0; i < text.length(); i++) {
      if (block.at(from + i) != text.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Creates headers, for example {@code of("Content-Type", "text/plain")}.
   *
   * @param namesAndValues alternating names and values
   * @return the headers
   * @throws InvalidArgumentException if the count is odd or a name or value is invalid
   */
  public static Headers of(String... namesAndValues) {
    if (namesAndValues.length % 2 != 0) {
      throw new InvalidArgumentException(
          "names and values must come in pairs, got " + namesAndValues.length);
    }
    if (namesAndValues.length == 0) {
      return NONE;
    }
    var text = new StringBuilder(VERSION_LINE).append(LINE_END);
    for (int i = 0; i < namesAndValues.length; i += 2) {
      append(text, namesAndValues[i], namesAndValues[i + 1]);
    }
    return ended(text);
  }

  /**
   * Appends a header.
   *
   * @param name the header name
   * @param value the header value
   * @return a copy with the additional header
   * @throws InvalidArgumentException if the name or value is invalid
   */
  public Headers plus(String name, String value) {
    String old = isEmpty() ? VERSION_LINE + LINE_END : text(block).substring(0, block.length() - 2);
    var text = new StringBuilder(old);
    append(text, name, value);
    return ended(text);
  }

  private static void append(StringBuilder text, String name, String value) {
    if (name.isEmpty() || name.indexOf(':') >= 0) {
      throw new InvalidArgumentException(
          "header name '" + name + "' must not be empty or contain ':'");
    }
    checkCharacters(name, () -> "header name");
    checkCharacters(value, () -> "value of header '" + name + "'");
    text.append(name).append(": ").append(value).append(LINE_END);
  }

  private static Headers ended(StringBuilder text) {
    String block = text.append(LINE_END).toString();
    return new Headers(Bytes.wrap(block.getBytes(StandardCharsets.ISO_8859_1)));
  }

  /**
   * Finds the first value of a header.
   *
   * @param name the case-sensitive name
   * @return the value without surrounding whitespace, or empty if absent
   */
  public Optional<String> first(String name) {
    String text = text(block);
    int start = valueStart(text, name, 0);
    return start < 0 ? Optional.empty() : Optional.of(valueAt(text, start));
  }

  /**
   * Finds all values of a header.
   *
   * @param name the case-sensitive name
   * @return the values in order
   */
  public List<String> all(String name) {
    if (block.isEmpty()) {
      return List.of();
    }
    String text = text(block);
    var values = new ArrayList<String>();
    for (int at = valueStart(text, name, 0); at >= 0; at = valueStart(text, name, at)) {
      values.add(valueAt(text, at));
    }
    return List.copyOf(values);
  }

  /** Returns the index after the colon of the next line with this name, or -1. */
  private static int valueStart(String text, String name, int from) {
    for (int at = text.indexOf(LINE_END, from); at >= 0; at = text.indexOf(LINE_END, at)) {
      at += LINE_END.length();
      int colon = at + name.length();
      if (text.startsWith(name, at)
          && text.indexOf(':', at) == colon
          && text.indexOf(LINE_END, at) > colon) {
        return colon + 1;
      }
    }
    return -1;
  }

  private static String valueAt(String text, int start) {
    return text.substring(start, text.indexOf(LINE_END, start)).strip();
  }

  /** Returns all header names in order, including duplicates. */
  public List<String> names() {
    var names = new ArrayList<String>();
    for (String line : lines()) {
      int colon = line.indexOf(':');
      if (colon > 0) {
        names.add(line.substring(0, colon));
      }
    }
    return names;
  }

  /** Returns the first reserved header name, if any. */
  public Optional<String> firstReserved() {
    return mayHaveReserved()
        ? lines().stream().map(Headers::name).filter(Headers::isReserved).findFirst()
        : Optional.empty();
  }

  /** A cheap prefilter: every write is checked, but few have reserved headers. */
  private boolean mayHaveReserved() {
    for (int i = 0; i < block.length() - 1; i++) {
      if (block.at(i) == '\n' && RESERVED_BEGIN.indexOf(block.at(i + 1)) >= 0) {
        return true;
      }
    }
    return false;
  }

  /** Returns a copy without reserved headers, suitable for writing back an entry that was read. */
  public Headers withoutReserved() {
    if (firstReserved().isEmpty()) {
      return this;
    }
    var text = new StringBuilder(VERSION_LINE).append(LINE_END);
    int versionLine = text.length();
    for (String line : lines()) {
      if (!isReserved(name(line))) {
        text.append(line).append(LINE_END);
      }
    }
    return text.length() == versionLine ? NONE : ended(text);
  }

  private static String name(String line) {
    int colon = line.indexOf(':');
    return (colon < 0 ? line : line.substring(0, colon)).strip();
  }

  private static boolean isReserved(String name) {
    return name.equalsIgnoreCase("KV-Operation")
        || RESERVED.stream().anyMatch(start -> startsWith(name, start));
  }

  private static boolean startsWith(String name, String start) {
    return name.regionMatches(true, 0, start, 0, start.length());
  }

  /** Returns whether there are no headers. */
  public boolean isEmpty() {
    return block.isEmpty();
  }

  /** Returns the raw block, which is empty if there are no headers. */
  public Bytes block() {
    return block;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Headers that && block.equals(that.block);
  }

  @Override
  public int hashCode() {
    return block.hashCode();
  }

  @Override
  public String toString() {
    return "Headers" + lines();
  }

  private List<String> lines() {
    if (block.isEmpty()) {
      return List.of();
    }
    String text = text(block);
    var lines = new ArrayList<String>();
    for (int end = text.indexOf(LINE_END); end >= 0; ) {
      int start = end + LINE_END.length();
      end = text.indexOf(LINE_END, start);
      String line = end < 0 ? text.substring(start) : text.substring(start, end);
      if (!line.isEmpty()) {
        lines.add(line);
      }
    }
    return List.copyOf(lines);
  }

  /** Decodes as Latin-1, which round-trips arbitrary bytes. */
  private static String text(Bytes block) {
    return new String(block.toArray(), StandardCharsets.ISO_8859_1);
  }

  private static void checkCharacters(String text, Supplier<String> what) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '\r' || c == '\n' || c == 0 || c > 0xff) {
        throw new InvalidArgumentException(
            what.get()
                + " must not contain CR, LF, NUL or characters beyond Latin-1 (at index "
                + i
                + ")");
      }
    }
  }
}
