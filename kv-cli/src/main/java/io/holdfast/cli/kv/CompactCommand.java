package io.holdfast.cli.kv;

import io.holdfast.cli.support.DurationConverter;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.text.DurationText;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Removes the markers of deleted keys. */
@Command(
    name = "compact",
    description = {
      "Remove the markers and history of deleted keys, which count against the quota.",
      "Live keys are not changed. It is safe to stop this command and run it again."
    })
final class CompactCommand extends BucketCommand {
  private static final long REPORT_NANOS = Duration.ofSeconds(2).toNanos();

  @Option(
      names = "--older-than",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      defaultValue = "30m",
      description =
          "Keep younger markers for watchers that are behind (default: ${DEFAULT-VALUE}).")
  private Duration olderThan = Duration.ZERO;

  private long reportedNanos = System.nanoTime();

  @Override
  protected int with(Bucket bucket) throws InterruptedException {
    long removed = Waiting.on(bucket.compactAsync(olderThan, this::report));
    String kept =
        olderThan.isZero()
            ? ""
            : "; those of the last %s stay, unless you add --older-than 0s"
                .formatted(DurationText.of(olderThan));
    out()
        .println(
            json()
                ? Json.line(Fields.of("bucket", bucketName()).and("markers_removed", removed))
                : "removed " + removed + " markers from bucket " + bucketName() + kept);
    return ExitCode.DONE;
  }

  private void report(long removed) {
    if (!json() && System.nanoTime() - reportedNanos >= REPORT_NANOS) {
      reportedNanos = System.nanoTime();
      err().println("holdfast: removed " + removed + " markers so far");
    }
  }
}
