package io.holdfast.cli.bench.report;

import io.holdfast.cli.bench.load.Metric;
import io.holdfast.cli.bench.load.Metric.Better;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** Prints a Markdown table with one column per server. Ratios where Holdfast is worse are bold. */
public final class MarkdownReport implements Report {
  private final PrintWriter out;

  /** Prints to {@code out}. */
  public MarkdownReport(PrintWriter out) {
    this.out = out;
  }

  @Override
  public void begin(RunConditions setting) {
    out.println("Machine: " + setting.machine() + "; data on " + setting.data() + ".");
    out.println("Method: " + setting.method() + ".");
    out.println();
    out.println("| | " + String.join(" | ", setting.servers()) + " | disk |");
    out.println("|---" + "|---:".repeat(setting.servers().size()) + "|---:|");
    out.flush();
  }

  @Override
  public void row(RowReport row) {
    var shown = new ArrayList<>(row.headlines());
    if (row.servers().get(0).figure(Metric.CPU_PER_OPERATION).isPresent()) {
      shown.addAll(List.of(Metric.CPU_PER_OPERATION, Metric.CLIENT_CPU_PER_OPERATION));
    }
    for (Metric figure : shown) {
      var line = new StringBuilder("| ").append(row.label(figure));
      if (!figure.unit().isEmpty()) {
        line.append(", ").append(figure.unit());
      }
      for (ServerResult server : row.servers()) {
        line.append(" | ").append(cell(row, figure, server));
      }
      out.println(line + " | " + Numbers.number(row.disk().perSecond()) + "/s |");
    }
    out.flush();
  }

  private static String cell(RowReport row, Metric figure, ServerResult server) {
    String value = server.figure(figure).map(Numbers::spread).orElse("–");
    return value
        + (twoHolders(server) ? ", **two holders at once**" : "")
        + (server.errors() == 0 ? "" : ", " + server.errors() + " failed")
        + row.ratio(figure, server).map(ratio -> "<br>" + mark(figure, ratio)).orElse("");
  }

  private static boolean twoHolders(ServerResult server) {
    return server.figure(Metric.TWO_HOLDERS).filter(twice -> twice.max() > 0).isPresent();
  }

  private static String mark(Metric figure, Summary ratio) {
    boolean lost = figure.better() == Better.MORE ? ratio.median() < 1 : ratio.median() > 1;
    String times = "× " + Numbers.spread(ratio);
    return lost ? "**" + times + "**" : times;
  }

  @Override
  public void end() {
    out.println();
    out.println(
        "`×` is Holdfast's value divided by the peer's, per round; bold means Holdfast is"
            + " worse. The last column is the disk's raw rate of synced 4 KiB writes, measured"
            + " just before the row.");
    out.flush();
  }
}
