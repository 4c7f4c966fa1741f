package io.holdfast.cli.bench.report;

import io.holdfast.cli.bench.load.Metric;
import java.io.PrintWriter;
import java.util.Locale;

/** Prints a plain-text table, one row at a time. */
public final class TextReport implements Report {
  private final PrintWriter out;

  /** Prints to {@code out}. */
  public TextReport(PrintWriter out) {
    this.out = out;
  }

  @Override
  public void begin(RunConditions setting) {
    out.println(setting.machine() + "; data in " + setting.data());
    out.println(setting.method());
    out.println();
    line(
        "what",
        "server",
        "durable",
        "median [min–max]",
        "p50 µs",
        "p99 µs",
        "cpu, memory",
        "holdfast ÷ this");
  }

  @Override
  public void row(RowReport row) {
    // A queue or overload has many figures and a long title, so the title gets its own line.
    boolean titled = row.row().workload().queue().isPresent() || row.row().workload().overloads();
    if (titled) {
      out.println(row.row().label());
    }
    for (Metric figure : row.headlines()) {
      boolean cold = figure == Metric.FIRST_RATE;
      for (ServerResult server : row.servers()) {
        line(
            titled ? "  " + figure.label() : row.label(figure),
            server.server(),
            server.durability().label(),
            server.figure(figure).map(value -> Numbers.spread(value, figure)).orElse("-"),
            cold ? "" : median(server, Metric.P50),
            cold ? "" : median(server, Metric.P99),
            cold || (titled && figure != Metric.RATE) ? "" : usage(server),
            row.ratio(figure, server).map(Numbers::spread).orElse(""));
      }
    }
    row.servers().forEach(this::remarks);
    out.printf(
        Locale.ROOT,
        "  disk baseline: %s synced 4 KiB writes per second, p50 %s µs, p99 %s µs%n",
        Numbers.number(row.disk().perSecond()),
        Numbers.number(row.disk().p50Micros()),
        Numbers.number(row.disk().p99Micros()));
    out.flush();
  }

  private void remarks(ServerResult server) {
    if (server.figure(Metric.SWITCHES_PER_OPERATION).isPresent()) {
      out.println(
          "  %s: %s µs of server CPU, %s µs of client CPU and %s context switches per operation"
              .formatted(
                  server.server(),
                  median(server, Metric.CPU_PER_OPERATION),
                  median(server, Metric.CLIENT_CPU_PER_OPERATION),
                  median(server, Metric.SWITCHES_PER_OPERATION)));
    }
    server
        .figure(Metric.RETRIES)
        .filter(retries -> retries.max() > 0)
        .ifPresent(retries ->
            out.println(
                "  "
                    + server.server()
                    + ": "
                    + Numbers.number(retries.median())
                    + " rejected attempts per success"));
    server
        .figure(Metric.TWO_HOLDERS)
        .filter(twice -> twice.max() > 0)
        .ifPresent(twice ->
            out.println(
                "  "
                    + server.server()
                    + ": TWO HOLDERS AT ONCE, up to "
                    + Numbers.number(twice.max())
                    + " times per round"));
    if (server.errors() > 0) {
      out.println(
          "  "
              + server.server()
              + ": "
              + server.errors()
              + " operations failed; first error: "
              + server.firstError().orElse("no message"));
    }
  }

  private static String median(ServerResult server, Metric figure) {
    return server.figure(figure).map(value -> Numbers.number(value.median())).orElse("");
  }

  private static String usage(ServerResult server) {
    return server
        .figure(Metric.SERVER_CPU)
        .map(cpu ->
            Numbers.number(cpu.median())
                + " + "
                + median(server, Metric.CLIENT_CPU)
                + ", "
                + median(server, Metric.SERVER_MEMORY)
                + " MiB")
        .orElse("");
  }

  private void line(Object... cells) {
    out.print(
        String.format(Locale.ROOT, "%-38s %-10s %-9s %-34s %8s %8s  %-26s %s", cells)
                .stripTrailing()
            + System.lineSeparator());
  }

  @Override
  public void end() {
    out.println();
    out.println(
        "cpu: cores used by the server + the clients. memory: server only. fairness: most"
            + " grants per caller divided by fewest. durable: whether writes are synced before"
            + " they are acknowledged.");
    out.flush();
  }
}
