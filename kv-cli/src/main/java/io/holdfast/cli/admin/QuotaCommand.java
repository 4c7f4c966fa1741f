package io.holdfast.cli.admin;

import io.holdfast.cli.support.ClientOptions;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.cli.support.SizeConverter;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.cluster.QuotaControl;
import io.holdfast.kv.cluster.QuotaStatus;
import io.holdfast.kv.internal.engine.table.StateUsage;
import io.holdfast.kv.time.ThreadScheduler;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** Shows or changes the memory quota. */
@Command(
    name = "quota",
    description = "Show or change the memory quota of a running server or cluster.")
public final class QuotaCommand implements Callable<Integer> {
  /** Catches a forgotten unit, which would block all growth. */
  private static final long MIN_BYTES = 4096;

  @Spec private CommandSpec spec;
  @Mixin private ClientOptions client;

  @Parameters(
      arity = "0..1",
      paramLabel = "SIZE",
      description = "New quota: a size such as 256m, 'default' (a quarter of the heap) or 'none'.")
  private @Nullable String size;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Override
  public Integer call() throws InterruptedException {
    var request = request();
    try (var scheduler = ThreadScheduler.create("holdfast-client");
        var admin = client.cluster(scheduler)) {
      QuotaStatus status = Waiting.on(request.apply(admin));
      spec.commandLine().getOut().println(json ? json(status) : text(status));
      warning(status).ifPresent(text -> spec.commandLine().getErr().println("holdfast: " + text));
    }
    return ExitCode.DONE;
  }

  private Function<QuotaControl, CompletionStage<QuotaStatus>> request() {
    if (size == null) {
      return QuotaControl::quota;
    }
    if (size.equals("default")) {
      return QuotaControl::resetQuota;
    }
    long bytes = size.equals("none") ? StateUsage.NO_QUOTA : parse(size);
    return control -> control.setQuota(bytes);
  }

  private static long parse(String text) {
    try {
      long bytes = new SizeConverter().convert(text);
      if (bytes < MIN_BYTES) {
        throw new InvalidArgumentException(
            "a quota of " + text + " is too small: use at least 4k, usually 64m or more");
      }
      return bytes;
    } catch (TypeConversionException e) {
      throw new InvalidArgumentException(e.getMessage() + ", or 'default' or 'none'", e);
    }
  }

  private Optional<String> warning(QuotaStatus status) {
    if (size == null || status.isDefault()) {
      return Optional.empty();
    }
    if (status.heap() == 0) {
      return Optional.of(
          "warning: not every node reported its heap; check that each has three times the quota");
    }
    return status.quota() == StateUsage.NO_QUOTA || status.quota() > status.maxSafeQuota()
        ? Optional.of(
            "warning: a node can run out of memory, because the smallest heap of %s MiB is safe for a quota of at most %sm; lower the quota, or restart the nodes with a larger heap"
                .formatted(status.heap() >> 20, status.maxSafeQuota() >> 20))
        : Optional.empty();
  }

  private static String text(QuotaStatus status) {
    return usage(status)
        + (status.heap() == 0 ? "" : ", smallest heap " + status.heap() + " bytes");
  }

  private static String usage(QuotaStatus status) {
    return status.quota() == StateUsage.NO_QUOTA
        ? status.used() + " bytes used, no quota"
        : "%s of %s bytes used (%s%%), %s quota"
            .formatted(
                status.used(),
                status.quota(),
                100 * status.used() / Math.max(1, status.quota()),
                status.isDefault() ? "default" : "explicit");
  }

  private static String json(QuotaStatus status) {
    return Json.line(
        Fields.of("used", status.used())
            .and("quota", status.quota())
            .and("default", status.isDefault())
            .and("heap", status.heap()));
  }
}
