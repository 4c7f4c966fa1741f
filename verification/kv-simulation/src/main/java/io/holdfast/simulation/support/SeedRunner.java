package io.holdfast.simulation.support;

import static org.junit.jupiter.api.Assertions.fail;

import io.holdfast.simulation.SimulatedWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * Runs a simulation with many seeds, and explains a failure by its trace and a replay command.
 *
 * @param test the class that replays a seed
 * @param name the start of the trace file's name
 * @param simulation runs in the world of one seed
 */
public record SeedRunner<R extends SeedRunner.Result>(
    Class<?> test, String name, Function<SimulatedWorld, R> simulation) {
  /** The result of one seed. */
  public interface Result {
    List<String> violations();

    List<String> trace();
  }

  /**
   * Runs the seeds of {@link Seeds#range} in parallel, and fails for the lowest with a violation.
   */
  public List<R> checkAll(int count) throws IOException {
    long[] seeds = Seeds.range(count).toArray();
    List<R> results =
        Arrays.stream(seeds).parallel().mapToObj(SimulatedWorld::of).map(simulation).toList();
    for (int i = 0; i < seeds.length; i++) {
      failOnViolation(seeds[i], results.get(i));
    }
    return results;
  }

  /** Runs one seed, and fails if it has a violation. */
  public void check(long seed) throws IOException {
    failOnViolation(seed, simulation.apply(SimulatedWorld.of(seed)));
  }

  private void failOnViolation(long seed, R result) throws IOException {
    if (!result.violations().isEmpty()) {
      R recorded = simulation.apply(SimulatedWorld.recording(seed));
      var file = Path.of("target", "simulation", name + "-seed-" + seed + ".trace");
      Files.createDirectories(file.getParent());
      Files.write(file, recorded.trace());
      fail(
          "%s\ntrace: %s\nreplay: build/test %s -Dholdfast.seed=%s"
              .formatted(
                  String.join("\n", recorded.violations()),
                  file.toAbsolutePath(),
                  test.getSimpleName(),
                  seed));
    }
  }
}
