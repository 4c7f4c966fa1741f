package io.holdfast.cli.held;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StopSignalsTest implements StopSignals.Processes<String> {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Set<String> running = new LinkedHashSet<>(List.of("shell", "worker"));
  private final List<String> signalled = new ArrayList<>();
  private long nanos;
  private boolean hasHandler = true;
  private final StopSignals<String> signals = new StopSignals<>(this, signalled::add, () -> nanos);

  private boolean advanceTo(long millis) {
    nanos = TimeUnit.MILLISECONDS.toNanos(millis);
    return signals.advance();
  }

  @Test
  void shouldSpareCleanupUntilTheTimeoutAndKillASecondLater() {
    signals.begin(TIMEOUT, false);
    running.add("cleanup");
    assertTrue(advanceTo(4_999));
    assertEquals(List.of("shell", "worker"), signalled);
    assertTrue(advanceTo(5_000));
    running.add("trap");
    assertTrue(advanceTo(5_999));
    assertFalse(advanceTo(6_000));
    assertEquals(List.of("shell", "worker", "cleanup"), signalled);
  }

  @Test
  void shouldSignalLateProcessesAndKillOnTimeWithoutAHandler() {
    hasHandler = false;
    signals.begin(TIMEOUT, false);
    running.add("late");
    assertTrue(advanceTo(20));
    assertEquals(List.of("shell", "worker", "late"), signalled);
    assertFalse(advanceTo(5_000));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldSignalAfterCtrlCOnlyAtTheCommandsExitOrTheTimeout(boolean exits) {
    signals.begin(TIMEOUT, true);
    assertTrue(advanceTo(1_000));
    assertEquals(List.of(), signalled);
    if (exits) {
      running.remove("shell");
    }
    assertTrue(advanceTo(exits ? 2_000 : 5_000));
    assertEquals(List.copyOf(running), signalled);
  }

  @Override
  public Set<String> running() {
    return new LinkedHashSet<>(running);
  }

  @Override
  public boolean commandHasExited() {
    return !running.contains("shell");
  }

  @Override
  public List<String> withDescendants(String root) {
    return List.of(root);
  }

  @Override
  public boolean handlesSigterm(String process) {
    return hasHandler;
  }

  @Override
  public Predicate<String> startedByNow() {
    return running()::contains;
  }
}
