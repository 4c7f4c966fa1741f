package io.holdfast.spring.database;

import static io.holdfast.spring.database.Shape.Trait.AUTO_COMMITS;
import static io.holdfast.spring.database.Shape.Trait.FAILS;
import static io.holdfast.spring.database.Shape.Trait.NO_FENCE;
import static io.holdfast.spring.database.Shape.Trait.OLD_SNAPSHOT;
import static io.holdfast.spring.database.Shape.Trait.OLD_VERSION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.locks.LockLostException;
import io.holdfast.spring.Applications;
import io.holdfast.spring.database.Scenario.Annotation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.springframework.dao.ConcurrencyFailureException;

/**
 * Checks two rules on every {@link Shape}, with a lock and with a fence.
 *
 * <p>Each application also runs without a lock, and each form runs first with one caller and then
 * concurrently.
 */
@Tag("G48")
@Tag("G49")
@Tag("extended")
class ShapesTest {
  private static final int CALLERS = 4;

  private interface Rule {
    void check(Shape shape, Annotation annotation) throws Exception;
  }

  private static Stream<DynamicTest> onEveryShape(Rule rule) {
    var threads = Executors.newFixedThreadPool(3);
    var tests = new ArrayList<DynamicTest>();
    for (Shape shape : Shape.ALL) {
      for (Annotation annotation : List.of(Annotation.LOCK, Annotation.FENCE)) {
        if (annotation == Annotation.LOCK
            ? !hasOldSnapshot(shape)
            : !(shape.has(NO_FENCE) || shape.has(AUTO_COMMITS))) {
          var result =
              threads.submit(() -> {
                rule.check(shape, annotation);
                return null;
              });
          tests.add(
              DynamicTest.dynamicTest(
                  shape.name() + ", " + annotation, () -> result.get(1, TimeUnit.MINUTES)));
        }
      }
    }
    threads.shutdown();
    return tests.stream();
  }

  private static boolean hasOldSnapshot(Shape shape) {
    return Bank.MYSQL && shape.has(OLD_SNAPSHOT);
  }

  @TestFactory
  Stream<DynamicTest> shouldRefuseAnOldSnapshotWithoutAFence() {
    return Shape.ALL.stream()
        .filter(ShapesTest::hasOldSnapshot)
        .map(shape ->
            DynamicTest.dynamicTest(
                shape.name(),
                () -> {
                  var scenario = new Scenario(shape, Annotation.LOCK);
                  var refusal = assertInstanceOf(IllegalStateException.class, scenario.request());
                  assertTrue(refusal.getMessage().contains("REPEATABLE READ"), refusal::getMessage);
                  assertEquals(-1, scenario.trace.indexOf("started"));
                }));
  }

  @TestFactory
  Stream<DynamicTest> shouldChangeNothingForASingleCaller() {
    return onEveryShape((shape, annotation) -> {
      // A fence has to open the connection before the method starts.
      String ignored = annotation == Annotation.FENCE ? "started" : "";
      assertEquals(observe(shape, Annotation.NONE, ignored), observe(shape, annotation, ignored));
    });
  }

  /** Returns the exception, the counters, the connections and the entity callbacks of a request. */
  private static List<Object> observe(Shape shape, Annotation annotation, String ignored) {
    var scenario = new Scenario(shape, annotation);
    RuntimeException failure = scenario.request();
    // Entities from before the lock are loaded again.
    scenario.trace.removeIf(event -> event.equals(ignored) || event.equals("loaded"));
    if (annotation == Annotation.NONE) {
      assertEquals(shape.has(FAILS) ? 0 : 1, scenario.total(), () -> "without a lock: " + failure);
    }
    return List.of(String.valueOf(failure), scenario.state(), scenario.trace);
  }

  @TestFactory
  Stream<DynamicTest> shouldCountExactlyTheCallsThatSucceed() {
    return onEveryShape((shape, annotation) -> {
      var scenario = new Scenario(shape, annotation);
      if (!shape.has(AUTO_COMMITS) && !shape.has(FAILS)) {
        scenario.losesLock = true;
        assertInstanceOf(LockLostException.class, scenario.request());
        assertEquals(0, scenario.total(), "the work of a lost lock was committed");
        scenario.losesLock = false;
      }
      int successes = 0;
      for (RuntimeException failure : concurrently(scenario)) {
        if (failure == null) {
          successes++;
        } else if (!shape.has(FAILS)
            && !(failure instanceof ConcurrencyFailureException
                && (hasOldSnapshot(shape) || shape.has(OLD_VERSION)))) {
          throw failure;
        }
      }
      assertEquals(successes, scenario.total(), "the counter after the successful calls");
      assertTrue(successes > 0 || shape.has(FAILS), "every call was refused");
      Applications.await(
          "the release", () -> Bank.LOCKS.holderAsync(scenario.name).join().isEmpty());
    });
  }

  private static List<RuntimeException> concurrently(Scenario scenario) throws Exception {
    var threads = Executors.newFixedThreadPool(CALLERS);
    try {
      var failures = new ArrayList<RuntimeException>();
      Callable<RuntimeException> request = scenario::request;
      for (var result : threads.invokeAll(Collections.nCopies(CALLERS + 2, request))) {
        failures.add(result.get());
      }
      return failures;
    } finally {
      threads.shutdown();
    }
  }
}
