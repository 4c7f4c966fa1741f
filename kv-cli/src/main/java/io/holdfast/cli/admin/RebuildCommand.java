package io.holdfast.cli.admin;

import io.holdfast.cli.support.DirectoryConverter;
import io.holdfast.cli.support.DurationConverter;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.raft.Recovery;
import io.holdfast.raft.RecoveryOptions;
import io.holdfast.raft.RecoveryReport;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options and output that {@code restore} and {@code recover} share. */
abstract class RebuildCommand implements Callable<Integer> {
  /** A default delay above this is probably a surprise. */
  private static final Duration LONG_DELAY = Duration.ofMinutes(1);

  @Spec CommandSpec spec;

  @Option(
      names = "--data",
      required = true,
      paramLabel = "DIR",
      converter = DirectoryConverter.class,
      description = "Data directory.")
  Path data;

  @Option(
      names = "--token-floor",
      paramLabel = "TOKEN",
      description =
          "Fencing token that all new tokens must exceed. Needed only if this machine's"
              + " clock may be behind the old nodes' clocks.")
  private @Nullable String tokenFloor;

  @Option(
      names = "--lock-delay",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description =
          "How long the new store runs before it grants locks and owned keys in any bucket; use at least the longest TTL of any lease (default: the longest of a lock client in the data, at least 10s; a granted lease delays only its own bucket).")
  private @Nullable Duration lockDelay;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  /** Returns the report, or empty if only an interrupted command was finished. */
  abstract Optional<RecoveryReport> run(Recovery recovery, ProgressBar progress) throws IOException;

  @Override
  public final Integer call() throws IOException {
    FencingToken floor = tokenFloor == null ? null : FencingToken.parse(tokenFloor);
    Optional<RecoveryReport> report;
    try (var progress = new ProgressBar("Rebuilding", spec.commandLine().getErr())) {
      progress.update(0, 1);
      report = run(Recovery.with(new RecoveryOptions(floor, lockDelay, progress)), progress);
    } catch (CancellationException declined) {
      spec.commandLine().getErr().println("holdfast: " + declined.getMessage());
      return ExitCode.REFUSED;
    } catch (FileSystemException e) {
      throw e; // Reported with the name of the file.
    } catch (IOException | UnavailableException e) {
      // No server is involved, so this is a local failure.
      throw new IOException("cannot %s %s: %s".formatted(spec.name(), data, e.getMessage()), e);
    }
    spec.commandLine()
        .getOut()
        .println(
            json
                ? json(report)
                : report.map(this::text).orElse("finished the interrupted recovery of " + data));
    return ExitCode.DONE;
  }

  private String text(RecoveryReport report) {
    return ("%s now holds %s buckets with %s entries, last written at %s%n"
            + "fencing tokens continue above %s%n"
            + "%s")
        .formatted(
            data,
            report.buckets(),
            report.entries(),
            report.lastWrite(),
            report.tokenFloor(),
            String.join(System.lineSeparator(), delays(report)));
  }

  /** Describes each delay in a line. */
  private static List<String> delays(RecoveryReport report) {
    var lines = new ArrayList<String>();
    lines.add(
        "locks are granted %s after the server starts"
            .formatted(DurationText.of(report.lockDelay())));
    report
        .bucketDelays()
        .forEach((bucket, delay) ->
            lines.add(
                "bucket '%s' accepts owned keys %s after the server starts, because a lease in it may last that long"
                    .formatted(bucket, DurationText.of(delay))));
    return lines;
  }

  /** Returns a warning if the data, not the operator, has chosen a long delay. */
  Optional<String> longDelayWarning(RecoveryReport report) {
    boolean isLong =
        Stream.concat(Stream.of(report.lockDelay()), report.bucketDelays().values().stream())
            .anyMatch(delay -> delay.compareTo(LONG_DELAY) > 0);
    return lockDelay == null && isLong
        ? Optional.of(
            "The data has a long lease: "
                + String.join("; ", delays(report))
                + ". If its holder has stopped, pass a shorter --lock-delay.")
        : Optional.empty();
  }

  private String json(Optional<RecoveryReport> result) {
    var fields = Fields.of("directory", data.toString());
    result.ifPresent(report -> {
      fields.put("buckets", report.buckets());
      fields.put("entries", report.entries());
      fields.put("last_write", report.lastWrite().toString());
      fields.put("token_floor", report.tokenFloor().toString());
      fields.put("lock_delay_ms", report.lockDelay().toMillis());
      var delays = new Fields();
      report.bucketDelays().forEach((bucket, delay) -> delays.put(bucket, delay.toMillis()));
      fields.put("bucket_delays_ms", delays);
    });
    return Json.line(fields);
  }
}
