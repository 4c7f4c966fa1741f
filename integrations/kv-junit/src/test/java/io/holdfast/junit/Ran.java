package io.holdfast.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import java.util.List;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** The results of a test class that ran inside another test. */
record Ran(TestExecutionSummary tests) {
  static Ran of(Class<?> tests) {
    return of(tests, "false");
  }

  /** The same, with four tests at once. */
  static Ran sideBySide(Class<?> tests) {
    return of(tests, "true");
  }

  private static Ran of(Class<?> tests, String parallel) {
    var summary = new SummaryGeneratingListener();
    String parallelism = "junit.jupiter.execution.parallel.";
    LauncherFactory.create()
        .execute(
            request()
                .selectors(selectClass(tests))
                .configurationParameter(parallelism + "enabled", parallel)
                .configurationParameter(parallelism + "mode.default", "concurrent")
                .configurationParameter(parallelism + "config.strategy", "fixed")
                .configurationParameter(parallelism + "config.fixed.parallelism", "4")
                .build(),
            summary);
    return new Ran(summary.getSummary());
  }

  /** The message of each failed test. */
  List<String> failures() {
    return tests.getFailures().stream()
        .map(failure -> String.valueOf(failure.getException().getMessage()))
        .toList();
  }

  void shouldHavePassed(long expected) {
    assertEquals(List.of(), failures());
    assertEquals(expected, tests.getTestsSucceededCount());
  }

  /** The only failure. */
  String failure() {
    assertEquals(1, failures().size(), () -> "failures: " + failures());
    return failures().get(0);
  }
}
