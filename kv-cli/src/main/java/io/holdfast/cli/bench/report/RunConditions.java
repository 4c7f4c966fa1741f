package io.holdfast.cli.bench.report;

import java.time.Duration;
import java.util.List;

/**
 * The conditions of a benchmark run.
 *
 * @param machine the processors, operating system and JVM
 * @param data the file system that holds the data
 * @param servers the servers and their durability, with Holdfast first
 * @param untilSteady whether {@code warmUp} applies only to the start, queue and overload workloads
 * @param rate the total request rate, or 0 for a closed loop
 */
public record RunConditions(
    String machine,
    String data,
    List<String> servers,
    Duration warmUp,
    boolean untilSteady,
    Duration round,
    int rounds,
    int valueBytes,
    long rate) {
  /** Describes the current machine. */
  public static String thisMachine() {
    return Runtime.getRuntime().availableProcessors()
        + " processors, "
        + System.getProperty("os.name")
        + " "
        + System.getProperty("os.version")
        + ", JDK "
        + System.getProperty("java.version");
  }

  /** Describes the measurement method in one line. */
  public String method() {
    return rounds
        + (rounds == 1 ? " round of " : " rounds of ")
        + seconds(round)
        + " after "
        + (untilSteady ? "warming up until steady" : seconds(warmUp) + " of warm-up")
        + ", values of "
        + valueBytes
        + " bytes, "
        + (rate == 0
            ? "closed loop (each caller waits for its reply)"
            : "open loop at " + rate + "/s (latency measured from the scheduled send time)")
        + "; median [min–max]";
  }

  private static String seconds(Duration duration) {
    return duration.toMillis() % 1_000 == 0
        ? duration.toSeconds() + " s"
        : duration.toMillis() + " ms";
  }
}
