package io.holdfast.cli.settings;

import io.holdfast.cli.kv.BucketCommand;
import io.holdfast.cli.kv.Filters;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.config.ConfigView;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.InvalidArgumentException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints changes as a configuration view receives them. */
@Command(
    name = "watch",
    description = {
      "Print configuration changes as applications see them, until interrupted.",
      "Rapid changes may be merged; 'holdfast kv watch' shows every entry."
    })
final class WatchCommand extends BucketCommand {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(10);

  @Mixin private DiffPrinter difference;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "FILTER",
      defaultValue = ">",
      description = "Key filter: '*' matches one token, a final '>' matches the rest.")
  private String filter = ">";

  @Option(
      names = "--count",
      paramLabel = "N",
      description = "Stop after this many changes, at least 1.")
  private int count = Integer.MAX_VALUE;

  @Override
  protected void check() {
    Filters.check(List.of(filter));
    if (count < 1) {
      throw new InvalidArgumentException("--count must be at least 1, got " + count);
    }
  }

  @Override
  protected int with(Bucket bucket) throws Exception {
    bucket.status(); // Fail fast if the bucket does not exist.
    var left = new AtomicInteger(count);
    var done = new CountDownLatch(1);
    try (var view = ConfigView.on(bucket)) {
      view.ready(START_TIMEOUT);
      view.onChange(
          filter,
          change -> {
            if (done.getCount() > 0) {
              difference.print(out(), json(), change, change.to());
              // checkError() flushes and detects a closed pipe.
              if (out().checkError() || left.decrementAndGet() == 0) {
                done.countDown();
              }
            }
          });
      err().println("watching " + bucketName() + " from revision " + view.revision());
      done.await();
    }
    return ExitCode.DONE;
  }
}
