package io.holdfast.cli.demo;

import io.holdfast.kv.FencingToken;
import io.holdfast.schedule.Run;
import java.time.Instant;

/**
 * A process's report of one run of the demo job.
 *
 * @param number the run's sequence number
 * @param scheduled the scheduled time
 * @param token the leader's fencing token
 */
record Tick(long number, Instant scheduled, FencingToken token) {
  Tick(Run run) {
    this(run.number(), run.scheduled(), run.token());
  }

  /** Parses the output of {@link #line}. */
  static Tick parse(String line) {
    String[] parts = line.split(" ", 3);
    return new Tick(
        Long.parseLong(parts[0]), Instant.parse(parts[1]), FencingToken.parse(parts[2]));
  }

  String line() {
    return number + " " + scheduled + " " + token;
  }
}
