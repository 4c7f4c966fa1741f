package io.holdfast.cli.settings;

import io.holdfast.cli.kv.BucketCommand;
import io.holdfast.cli.kv.Filters;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.config.ConfigDiff;
import io.holdfast.config.internal.rollout.StagedChanges;
import io.holdfast.config.internal.snapshot.Snapshots;
import io.holdfast.config.internal.snapshot.StoredValue;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.CompactedException;
import io.holdfast.kv.Entry;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.WatchListener;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.watch.KeyFilter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Prints the retained changes, one diff for each transaction. */
@Command(
    name = "history",
    description = {
      "Print the retained changes, oldest first, with the revisions to roll back to.",
      "The oldest retained value of a key appears as added."
    })
final class HistoryCommand extends BucketCommand {
  @Mixin private DiffPrinter difference;

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "FILTER",
      description = "Key filter: '*' matches one token, a final '>' matches the rest.")
  private List<String> filters = List.of(">");

  @Override
  protected void check() {
    Filters.check(filters);
  }

  @Override
  protected int with(Bucket bucket) throws Exception {
    var replay = new Replay();
    // Unfiltered, because only the last revision of a whole transaction can be restored.
    var watch = bucket.watch(WatchOptions.all().from(WatchOptions.Start.HISTORY), replay);
    try {
      Waiting.on(replay.done);
    } finally {
      watch.close();
    }
    return ExitCode.DONE;
  }

  /** Callbacks never overlap. The entries of a transaction share one timestamp. */
  private final class Replay implements WatchListener {
    final CompletableFuture<Long> done = new CompletableFuture<>();
    private final KeyFilter keys = KeyFilter.of(filters);
    private final Map<String, StoredValue> values = new HashMap<>();
    private final List<Entry> transaction = new ArrayList<>();

    @Override
    public void onEntry(Entry entry) {
      if (!transaction.isEmpty()
          && transaction.get(0).createdEpochNanos() != entry.createdEpochNanos()) {
        print();
      }
      transaction.add(entry);
    }

    private void print() {
      var before = new TreeMap<String, StoredValue>();
      var after = new TreeMap<String, StoredValue>();
      for (Entry entry : transaction) {
        String key = entry.key();
        if (keys.matches(key) && !key.equals(StagedChanges.KEY)) {
          Optional.ofNullable(values.remove(key)).ifPresent(old -> before.putIfAbsent(key, old));
          after.remove(key);
          if (!entry.isMarker()) {
            var value = new StoredValue(entry.revision(), entry.value());
            values.put(key, value);
            after.put(key, value);
          }
        }
      }
      var diff = ConfigDiff.between(Snapshots.create(0, before), Snapshots.create(0, after));
      if (!diff.isEmpty() && !done.isDone()) {
        Entry last = transaction.get(transaction.size() - 1);
        String end =
            "at revision "
                + last.revision()
                + ", "
                + last.created().truncatedTo(ChronoUnit.SECONDS);
        difference.print(out(), json(), diff, last.revision(), end);
      }
      transaction.clear();
    }

    @Override
    public void onSynced(long revision) {
      print();
      done.complete(revision);
    }

    @Override
    public void onResync(CompactedException why) {
      done.completeExceptionally(why);
    }

    @Override
    public void onClosed(HoldfastException why) {
      done.completeExceptionally(why);
    }
  }
}
