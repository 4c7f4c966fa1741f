package io.holdfast.net.internal.wire;

import java.util.Optional;

/**
 * A parsed request subject: {@code $HOLDFAST.API.<verb>.<bucket>}.
 *
 * @param verb the operation
 * @param bucket the bucket name, or empty for {@link Verb#INFO}
 */
public record ExtensionSubject(Verb verb, String bucket) {
  /** The prefix of all extension subjects. */
  public static final String PREFIX = ExtensionNames.PREFIX;

  /** The operations of the extension. */
  public enum Verb {
    /** Returns the server's extension version and capabilities. */
    INFO,
    /** Commits a transaction. */
    TXN,
    /** Returns a bucket's incarnation and revisions. */
    STATUS,
    /** Lists entries at one revision. */
    LIST,
    /** Reads one entry. */
    GET
  }

  /** Returns the subject for an operation on {@code bucket}. */
  public static String of(Verb verb, String bucket) {
    return PREFIX + verb + "." + bucket;
  }

  /** Returns the subject of the {@code INFO} request. */
  public static String info() {
    return PREFIX + Verb.INFO;
  }

  /** Parses a subject, or returns empty if it is not an extension request. */
  public static Optional<ExtensionSubject> parse(String subject) {
    if (!subject.startsWith(PREFIX)) {
      return Optional.empty();
    }
    String rest = subject.substring(PREFIX.length());
    if (rest.equals(Verb.INFO.name())) {
      return Optional.of(new ExtensionSubject(Verb.INFO, ""));
    }
    int dot = rest.indexOf('.');
    if (dot < 0 || dot == rest.length() - 1 || rest.indexOf('.', dot + 1) >= 0) {
      return Optional.empty();
    }
    String verb = rest.substring(0, dot);
    for (Verb known : Verb.values()) {
      if (known != Verb.INFO && known.name().equals(verb)) {
        return Optional.of(new ExtensionSubject(known, rest.substring(dot + 1)));
      }
    }
    return Optional.empty();
  }
}
