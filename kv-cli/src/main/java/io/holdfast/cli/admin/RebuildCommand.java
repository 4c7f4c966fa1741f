package io.holdfast.cli.admin;

import io.holdfast.cli.support.DirectoryConverter;
import io.holdfast.cli.support.DurationConverter;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Json;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.time.DurationText;
import io.holdfast.raft.Recovery;
import io.holdfast.raft.RecoveryOptions;
import io.holdfast.raft.RecoveryReport;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options and output that {@code restore} and {@code recover} share. */
abstract class RebuildCommand implements Callable<Integer> {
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
          "How long the new store runs before it grants locks; use at least the longest lease"
              + " TTL of any client (default: the longest in the data, at least 10s).")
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
    return ("%s now holds %d buckets with %d entries, last written at %s%n"
            + "fencing tokens continue above %s%n"
            + "locks are granted %s after the server starts")
        .formatted(
            data,
            report.buckets(),
            report.entries(),
            report.lastWrite(),
            report.tokenFloor(),
            DurationText.of(report.lockDelay()));
  }

  private String json(Optional<RecoveryReport> result) {
    var fields = new LinkedHashMap<String, Object>();
    fields.put("directory", data.toString());
    result.ifPresent(
        report -> {
          fields.put("buckets", report.buckets());
          fields.put("entries", report.entries());
          fields.put("last_write", report.lastWrite().toString());
          fields.put("token_floor", report.tokenFloor().toString());
          fields.put("lock_delay_ms", report.lockDelay().toMillis());
        });
    return Json.line(fields);
  }
}
