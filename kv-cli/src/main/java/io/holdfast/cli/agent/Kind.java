package io.holdfast.cli.agent;

import java.util.List;
import java.util.stream.Stream;

/** What a caller can acquire. */
enum Kind {
  LOCK("locks", "wait", "value"),
  READ_LOCK("read-locks", "wait"),
  WRITE_LOCK("write-locks", "wait"),
  SEMAPHORE("semaphores", "wait", "permits"),
  ELECTION("elections", "wait", "value"),
  GROUP("groups", "value");

  /** The path segment. */
  final String word;

  @SuppressWarnings("ImmutableEnumChecker") // Stream.toList is unmodifiable.
  final List<String> parameters;

  Kind(String word, String... own) {
    this.word = word;
    this.parameters =
        Stream.concat(Stream.of("id", "ttl", "owner", "at_most"), Stream.of(own)).toList();
  }
}
