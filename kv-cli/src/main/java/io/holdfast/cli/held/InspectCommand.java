package io.holdfast.cli.held;

import io.holdfast.cli.held.StoreBuckets.Coverage;
import io.holdfast.cli.support.ClientOptions;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.LockLayout;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.LockRecord;
import io.holdfast.net.remote.internal.ConnectedStore;
import java.io.PrintWriter;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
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
      description =
          "Bucket to inspect. By default, 'lock ls' and 'lock why' search all, and other commands use"
              + " locks or elections; with the login of 'cluster add-app', its own.")
  private @Nullable String named;

  private final String recipeBucket;

  private @Nullable KeyValueStore connected;

  /** Creates a command for the recipe with this default bucket. */
  protected InspectCommand(String recipeBucket) {
    this.recipeBucket = recipeBucket;
  }

  @Override
  public final Integer call() throws Exception {
    checkNothingBefore();
    try (var scheduler = ThreadScheduler.create("holdfast-inspect");
        var store = client.connect(scheduler);
        var locks = Locks.on(store, LocksOptions.on(scheduler).bucket(bucketName()))) {
      connected = store;
      if (hasNamedBucket()) {
        open(bucketName()); // Fail on a misspelled name instead of creating that bucket.
      }
      return with(locks);
    }
  }

  protected final boolean hasNamedBucket() {
    return named != null;
  }

  /** Returns the bucket of a command that does not search. */
  protected final String bucketName() {
    return named == null ? client.defaultBucket(recipeBucket) : named;
  }

  private Bucket open(String bucket) throws InterruptedException {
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
    return entries(bucketName(), filters);
  }

  /** Lists entries of a bucket. A missing one has none. */
  protected final List<Entry> entries(String bucket, List<String> filters)
      throws InterruptedException {
    try {
      return open(bucket).entries(filters.toArray(String[]::new)).items();
    } catch (NotFoundException _) {
      return List.of();
    }
  }

  /**
   * Lists entries by bucket: of the named one, or else of each lock bucket that the user may read.
   *
   * @throws UnauthorisedException if the user may read none
   */
  protected final Map<String, List<Entry>> search(List<String> filters)
      throws InterruptedException {
    if (hasNamedBucket()) {
      return Map.of(bucketName(), entries(filters));
    }
    var found = new TreeMap<String, List<Entry>>();
    List<String> buckets = lockBuckets(Objects.requireNonNull(connected));
    for (String bucket : buckets) {
      try {
        found.put(bucket, entries(bucket, filters));
      } catch (UnauthorisedException denied) {
        if (found.isEmpty() && bucket.equals(buckets.getLast())) {
          throw denied;
        }
        warn("this user may not read the bucket '" + bucket + "'");
      }
    }
    return Collections.unmodifiableMap(found);
  }

  private List<String> lockBuckets(KeyValueStore store) throws InterruptedException {
    List<String> readable = namedByServer(store);
    if (!readable.isEmpty()) {
      return readable;
    }
    List<String> usual = StoreBuckets.usualNames(recipeBucket, client);
    var buckets = StoreBuckets.all(store, usual);
    if (buckets.coverage() == Coverage.NONE) {
      return List.of(bucketName()); // Reading it fails, and names the missing right.
    } else if (buckets.coverage() == Coverage.SOME) {
      warn(StoreBuckets.cannotList(usual));
    }
    return buckets.list().stream()
        .filter(bucket -> LockLayout.canHoldLocks(bucket) || usual.contains(bucket.name()))
        .map(BucketConfig::name)
        .toList();
  }

  /** NATS and servers of 0.12.0 name none. */
  private static List<String> namedByServer(KeyValueStore store) throws InterruptedException {
    try {
      return store instanceof ConnectedStore remote && remote.capabilities().ownedKeys()
          ? Waiting.on(remote.lockBucketsAsync())
          : List.of();
    } catch (UnauthorisedException _) {
      return List.of();
    }
  }

  private void warn(String text) {
    if (!json) {
      spec.commandLine().getErr().println("holdfast: " + text);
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
