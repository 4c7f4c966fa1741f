package io.holdfast.locks.fencing;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.FencingToken;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FenceGuardTest {
  private static final FencingToken FIRST = new FencingToken(1, 40);
  private static final FencingToken SECOND = new FencingToken(2, 7);

  private final FenceGuard guard = new FenceGuard("printer");

  @Test
  void shouldAdmitTheSameTokenRepeatedly() {
    guard.admit(FIRST);
    guard.admit(FIRST);
    guard.admit(SECOND);

    assertEquals(SECOND, guard.newest());
  }

  @Test
  void shouldNameTheResourceAndTokensWhenRejecting() {
    guard.admit(SECOND);

    var stale = assertThrows(StaleTokenException.class, () -> guard.admit(FIRST));

    assertEquals(
        List.of("printer", FIRST, SECOND),
        List.of(stale.resource(), stale.token(), stale.newest()));
    var message = String.valueOf(stale.getMessage());
    for (String part : List.of("'printer'", FIRST.toString(), SECOND.toString())) {
      assertTrue(message.contains(part), message);
    }
    assertEquals(SECOND, guard.newest());
  }

  @Test
  void shouldNotRunATaskWithAStaleToken() throws InterruptedException {
    var printed = new ArrayList<String>();
    assertTrue(guard.call(SECOND, () -> printed.add("second")));

    assertThrows(StaleTokenException.class, () -> guard.call(FIRST, () -> printed.add("first")));

    assertEquals(List.of("second"), printed);
  }

  @Test
  void shouldAcceptANewerTokenAfterAGuardedTaskThrows() {
    assertThrows(
        IllegalStateException.class,
        () ->
            guard.call(
                FIRST,
                () -> {
                  throw new IllegalStateException("out of paper");
                }));

    assertDoesNotThrow(() -> guard.call(SECOND, () -> "printed"));
  }

  @Test
  void shouldAdmitAnotherThreadAfterAGuardedTask() throws Exception {
    guard.call(FIRST, () -> "first");
    var next = new FutureTask<>(() -> guard.call(SECOND, () -> "second"));
    var thread = new Thread(next);
    thread.setDaemon(true);

    thread.start();

    assertEquals("second", next.get(60, TimeUnit.SECONDS));
  }
}
