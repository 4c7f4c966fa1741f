package io.holdfast.cli.admin;

import io.holdfast.kv.cluster.ProgressListener;
import java.io.PrintWriter;

/** Draws a progress bar on a terminal, and nothing elsewhere. Not thread-safe. */
public final class ProgressBar implements ProgressListener, AutoCloseable {
  private static final int WIDTH = 25;

  private final String label;
  private final PrintWriter out;
  private final boolean terminal = System.getenv("HOLDFAST_TERMINAL") != null;
  private int shown = -1;

  public ProgressBar(String label, PrintWriter out) {
    this.label = label;
    this.out = out;
  }

  @Override
  public void update(long done, long total) {
    int percent = (int) Math.min(100, 100 * done / Math.max(1, total));
    if (terminal && percent != shown) {
      shown = percent;
      int filled = WIDTH * percent / 100;
      out.printf(
          "\r%s [%s%s] %3s%%", label, "#".repeat(filled), " ".repeat(WIDTH - filled), percent);
      out.flush();
    }
  }

  /** Erases the bar until the next update. */
  void clear() {
    if (shown >= 0) {
      shown = -1;
      out.print("\r\033[K");
      out.flush();
    }
  }

  @Override
  public void close() {
    clear();
  }
}
