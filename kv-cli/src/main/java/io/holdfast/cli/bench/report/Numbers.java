package io.holdfast.cli.bench.report;

import io.holdfast.cli.bench.load.Metric;
import java.util.Locale;

/** Formats numbers for reports. */
final class Numbers {
  private Numbers() {}

  /** Formats about three significant digits, with thousands separators. */
  static String number(double value) {
    double size = Math.abs(value);
    return String.format(
        Locale.ROOT, size >= 100 || size == 0 ? "%,.0f" : size >= 10 ? "%.1f" : "%.2f", value);
  }

  /** Formats a summary as {@code median [min–max]}. */
  static String spread(Summary summary) {
    return number(summary.median())
        + " ["
        + number(summary.min())
        + "–"
        + number(summary.max())
        + "]";
  }

  /** Formats a summary followed by its unit. */
  static String spread(Summary summary, Metric figure) {
    String unit = figure.unit();
    return unit.isEmpty()
        ? spread(summary)
        : spread(summary) + (unit.startsWith("/") ? "" : " ") + unit;
  }
}
