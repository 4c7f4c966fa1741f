package io.holdfast.cli.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.simulation.support.Seeds;
import io.holdfast.simulation.support.TestDepth;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the guarantees on server processes under random faults. It runs until it has injected each
 * of seven kinds, or every kind in the long run, unless {@code -Dholdfast.faults.seconds} is set.
 *
 * <p>Eight clients read, write and watch keys on three nodes, while the test injects each {@link
 * Fault}. It then checks that each key's history is linearizable, no acknowledged write is lost,
 * watches deliver in order, and the cluster has recovered.
 *
 * <p>{@code -Dholdfast.faults.seed} repeats a run, and {@code -Dholdfast.faults.only=KILL,WIPE}
 * selects faults. After a violation, the data and logs stay in the directory that the first line of
 * output names. The {@code FULL_} faults put the nodes on in-memory volumes, which need user
 * namespaces but no root. {@code -Dholdfast.faults.released=CLASSPATH} runs the third node on the
 * jars of an earlier release.
 */
@Tag("G1")
@Tag("G2")
@Tag("G9")
@Tag("G20")
@Tag("G33")
@Tag("G34")
@Tag("extended")
class FaultMixIT {
  private static final List<Fault> SHORT =
      List.of(
          Fault.KILL_LEADER,
          Fault.PAUSE_LEADER,
          Fault.ISOLATE_LEADER,
          Fault.ONE_WAY,
          Fault.KILL_ALL,
          Fault.BRIDGE,
          Fault.WIPE);

  /** Allows for a last episode in which every wait reaches its timeout. */
  private static final Duration SPARE = Duration.ofMinutes(10);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory = Path.of("");

  @Test
  void shouldViolateNoGuaranteeUnderMixedFaults() throws Exception {
    play(directory, TestDepth.isSoak() ? List.of(Fault.values()) : SHORT, 0);
  }

  static void play(Path directory, List<Fault> ofShortRun, int distanceMillis) throws Exception {
    int seconds = Integer.getInteger("holdfast.faults.seconds", TestDepth.of(20, 120));
    boolean everyKind = Integer.getInteger("holdfast.faults.seconds") == null;
    long seed = Long.getLong("holdfast.faults.seed", Seeds.first());
    String only = System.getProperty("holdfast.faults.only", "");
    List<Fault> kinds = new ArrayList<>(seconds <= 120 ? ofShortRun : List.of(Fault.values()));
    if (seconds >= 120) {
      // Each of these stands for many combinations.
      kinds.addAll(
          List.of(Fault.TWO_IN_TURN, Fault.TWO_IN_TURN, Fault.TWO_IN_TURN, Fault.TWO_AT_ONE_NODE));
      kinds.addAll(List.of(Fault.BLOCKED_READ, Fault.BLOCKED_READ));
    }
    if (!only.isEmpty()) {
      kinds = Arrays.stream(only.split(",")).map(Fault::valueOf).toList();
    }
    Path report = directory.resolve("report.txt");
    String copy = System.getProperty("holdfast.faults.report", "");
    var mix =
        new FaultMix(
            directory,
            seed,
            Duration.ofSeconds(seconds),
            kinds,
            everyKind,
            line -> {
              System.out.println(line);
              append(copy.isEmpty() ? report : Path.of(copy), line);
            });

    Duration timeout = SPARE.plusSeconds(seconds).plusMinutes(everyKind ? kinds.size() : 0);
    List<String> violations = interruptedAfter(timeout, () -> mix.play(distanceMillis));

    assertEquals(List.of(), violations);
    assertTrue(mix.faults() >= 2, "only " + mix.faults() + " faults: nothing was shown");
  }

  /** Applies a timeout that depends on the configured duration, which an annotation cannot do. */
  private static <T> T interruptedAfter(Duration bound, Callable<T> step) throws Exception {
    var patience = new CompletableFuture<Void>();
    var _ =
        patience
            .completeOnTimeout(null, bound.toSeconds(), TimeUnit.SECONDS)
            .thenRun(Thread.currentThread()::interrupt);
    try {
      return step.call();
    } finally {
      patience.cancel(false);
    }
  }

  private static void append(Path file, String line) {
    try {
      Files.writeString(
          file,
          line + "\n",
          java.nio.file.StandardOpenOption.CREATE,
          java.nio.file.StandardOpenOption.APPEND);
    } catch (java.io.IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }
}
