package io.holdfast.schedule.internal.model;

import io.holdfast.kv.Bytes;
import io.holdfast.schedule.PendingAttempt;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The pending attempts of a job, at most one for each tick. They are stored apart from the runs,
 * which later ticks overwrite, as lines of {@code TICK ATTEMPT DUE backoff|requested}. Immutable.
 *
 * @param attempts the attempts, the earliest due first
 */
record RetryQueue(List<PendingAttempt> attempts) {
  static final int CAPACITY = 100;

  private static final String REQUESTED = "requested";

  RetryQueue {
    attempts = attempts.stream().sorted(Comparator.comparing(PendingAttempt::due)).toList();
  }

  /** Ignores malformed lines, and words that later versions add. */
  static RetryQueue read(Bytes value) {
    return new RetryQueue(value.utf8().lines().flatMap(RetryQueue::parse).limit(CAPACITY).toList());
  }

  private static Stream<PendingAttempt> parse(String line) {
    String[] words = line.split(" ", -1);
    if (words.length < 4) {
      return Stream.empty();
    }
    try {
      return Stream.of(
          new PendingAttempt(
              Instant.parse(words[0]),
              Integer.parseInt(words[1]),
              Instant.parse(words[2]),
              words[3].equals(REQUESTED)));
    } catch (NumberFormatException | DateTimeException foreign) {
      return Stream.empty();
    }
  }

  Bytes write() {
    return Bytes.utf8(attempts.stream().map(RetryQueue::line).collect(Collectors.joining()));
  }

  private static String line(PendingAttempt next) {
    String origin = next.requested() ? REQUESTED : "backoff";
    return next.scheduled() + " " + next.attempt() + " " + next.due() + " " + origin + "\n";
  }

  Optional<PendingAttempt> of(Instant tick) {
    return attempts.stream().filter(next -> next.scheduled().equals(tick)).findFirst();
  }

  boolean hasRoomFor(Instant tick) {
    return attempts.size() < CAPACITY || of(tick).isPresent();
  }

  /** Adds an attempt, or replaces that of its tick. */
  RetryQueue with(PendingAttempt next) {
    return new RetryQueue(
        Stream.concat(without(next.scheduled()).attempts.stream(), Stream.of(next)).toList());
  }

  RetryQueue without(Instant tick) {
    return keeping(next -> !next.scheduled().equals(tick));
  }

  RetryQueue keeping(Predicate<PendingAttempt> wanted) {
    return new RetryQueue(attempts.stream().filter(wanted).toList());
  }
}
