package io.holdfast.cli.bench.report;

/** Prints benchmark results as they become available. Not thread-safe. */
public interface Report {
  /** Prints the header. */
  void begin(RunConditions setting);

  /** Prints a finished row. */
  void row(RowReport row);

  /** Prints the footer. */
  void end();
}
