package io.holdfast.spring.internal.store;

import io.holdfast.kv.internal.logging.Log;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** A start-up failure that the application's developer can fix. */
public final class SetupException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  /**
   * The end of each remedy for a missing store, which an existing test suite is the first to meet.
   */
  public static final String IN_TESTS =
      " To run tests without a server, put the lines holdfast.url=, holdfast.embedded.shared=true,"
          + " holdfast.leader.election=${random.uuid}, holdfast.jobs.bucket=jobs-${random.uuid} and"
          + " holdfast.partitions.bucket=partitions-${random.uuid} in"
          + " src/test/resources/config/application.properties; see docs/guide/testing.md#spring-boot.";

  private final String problem;
  private final String action;

  public SetupException(String problem, String action) {
    super(problem + " " + action);
    this.problem = problem;
    this.action = action;
  }

  static SetupException twoStores(String embedded) {
    return new SetupException(
        "Both holdfast.url and " + embedded + " are set.",
        "Remove one. The environment variable HOLDFAST_URL also sets holdfast.url. To override the"
            + " URL in a test or profile, set it to an empty value.");
  }

  /** Reports why the fence's table cannot be read, and the statement that creates it. */
  public static SetupException noFenceTable(@Nullable String problem, String create) {
    return new SetupException(
        "The fence cannot read the table holdfast_fence: " + problem,
        "Create it in a migration: " + create);
  }

  /** The table may exist, and the application may be able to start without its database. */
  public static void warnOfUncheckedFenceTable(@Nullable String problem) {
    Log.of(SetupException.class)
        .warn(
            "Cannot connect to a database to check for the table holdfast_fence; fenced methods fail if it is missing: {}",
            problem);
  }

  /** Prints the problem and the remedy instead of a stack trace. */
  static final class Analyzer extends AbstractFailureAnalyzer<SetupException> {
    @Override
    protected FailureAnalysis analyze(Throwable root, SetupException cause) {
      return new FailureAnalysis(cause.problem, cause.action, cause);
    }
  }
}
