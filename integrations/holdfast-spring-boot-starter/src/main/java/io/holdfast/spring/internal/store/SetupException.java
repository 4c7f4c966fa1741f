package io.holdfast.spring.internal.store;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** A start-up failure that the application's developer can fix. */
public final class SetupException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  private final String problem;
  private final String action;

  public SetupException(String problem, String action) {
    super(problem + " " + action);
    this.problem = problem;
    this.action = action;
  }

  /** Prints the problem and the remedy instead of a stack trace. */
  static final class Analyzer extends AbstractFailureAnalyzer<SetupException> {
    @Override
    protected FailureAnalysis analyze(Throwable root, SetupException cause) {
      return new FailureAnalysis(cause.problem, cause.action, cause);
    }
  }
}
