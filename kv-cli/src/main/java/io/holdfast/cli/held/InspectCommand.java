package io.holdfast.cli.held;

import io.holdfast.cli.support.ClientOptions;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import java.io.PrintWriter;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The base class of commands that inspect locks or elections, which are stored as locks. */
public abstract class InspectCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ClientOptions client;

  @Option(names = "--json", description = "Print one JSON object per line.")
  private boolean json;

  @Option(
      names = "--bucket",
      paramLabel = "BUCKET",
      description = "Bucket to inspect (default: ${DEFAULT-VALUE}).")
  private String bucket;

  private @Nullable KeyValueStore connected;

  /** Creates a command that inspects {@code bucket} by default. */
  protected InspectCommand(String bucket) {
    this.bucket = bucket;
  }

  @Override
  public final Integer call() throws Exception {
    checkNothingBefore();
    try (var scheduler = ThreadScheduler.create("holdfast-inspect");
        var store = client.connect(scheduler);
        var locks = Locks.on(store, LocksOptions.on(scheduler).bucket(bucket))) {
      connected = store;
      if (spec.commandLine().getParseResult().hasMatchedOption("--bucket")) {
        bucket(); // Fail on a misspelled name instead of creating that bucket.
      }
      return with(locks);
    }
  }

  /** Opens the inspected bucket. */
  private Bucket bucket() throws InterruptedException {
    try {
      return Objects.requireNonNull(connected).bucket(bucket);
    } catch (NotFoundException e) {
      // The usual advice, 'kv add', would create a bucket that cannot store locks.
      throw new NotFoundException(
          "bucket '%s' does not exist: check its name; the first lock or election creates it"
              .formatted(bucket),
          e);
    }
  }

  /** Lists entries without creating the bucket. A missing default bucket has none. */
  protected final List<Entry> entries(List<String> filters) throws InterruptedException {
    try {
      return bucket().entries(filters.toArray(String[]::new)).items();
    } catch (NotFoundException _) {
      return List.of();
    }
  }

  /** Rejects arguments placed before the subcommand, which would otherwise be silently ignored. */
  private void checkNothingBefore() {
    var before = spec.parent().commandLine().getParseResult();
    if (before.hasMatchedPositional(0)) {
      throw new ParameterException(
          spec.commandLine(),
          "'"
              + spec.name()
              + "' must come first as a subcommand; to run a program with that name, use: "
              + spec.parent().qualifiedName()
              + " NAME -- "
              + spec.name());
    }
    var misplaced = before.matchedOptions();
    if (!misplaced.isEmpty()) {
      throw new ParameterException(
          spec.commandLine(),
          "option '" + misplaced.get(0).longestName() + "' must come after '" + spec.name() + "'");
    }
  }

  /** Runs the command and returns the exit code. */
  protected abstract int with(Locks locks) throws Exception;

  /**
   * Evicts and returns the current holder of {@code name}.
   *
   * @param has a phrase for error messages, such as {@code holds lock}
   * @throws NotFoundException if there is no holder, or the holder changes meanwhile
   */
  protected final LockStatus.Holder evict(Locks locks, String has, String name)
      throws InterruptedException {
    var holder =
        entries(List.of(LockKeys.of(name).lock())).stream()
            .findFirst()
            .map(LockRecord::holder)
            .orElseThrow(() -> new NotFoundException("nobody " + has + " '" + name + "'"));
    if (!locks.evict(name, holder)) {
      throw new NotFoundException(
          "a different owner now " + has + " '" + name + "': nothing was changed");
    }
    return holder;
  }

  protected final boolean json() {
    return json;
  }

  protected final PrintWriter out() {
    return spec.commandLine().getOut();
  }
}
