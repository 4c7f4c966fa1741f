package io.holdfast.cli.settings;

import io.holdfast.cli.kv.BucketCommand;
import io.holdfast.cli.kv.ChangeOrigin;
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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Prints the retained changes, one diff for each transaction. */
@Command(
    name = "history",
    description = {
      "Print the retained changes, oldest first, with their authors and messages, and the revisions to roll back to.",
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

  /** The consecutive changes of one author with one message. */
  private static final class Change {
    final ChangeOrigin origin;
    final TreeMap<String, StoredValue> before = new TreeMap<>();
    final TreeMap<String, StoredValue> after = new TreeMap<>();
    private final Set<String> keys = new HashSet<>();

    Change(ChangeOrigin origin) {
      this.origin = origin;
    }

    void add(String key, @Nullable StoredValue old, @Nullable StoredValue now) {
      if (keys.add(key) && old != null) {
        before.put(key, old);
      }
      after.compute(key, (_, _) -> now);
    }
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

    /** Concurrent changes can share a timestamp too, so each origin gets its own diff. */
    private void print() {
      var changes = new ArrayList<Change>();
      for (Entry entry : transaction) {
        String key = entry.key();
        if (!keys.matches(key) || key.equals(StagedChanges.KEY)) {
          continue;
        }
        StoredValue now =
            entry.isMarker() ? null : new StoredValue(entry.revision(), entry.value());
        StoredValue old = now == null ? values.remove(key) : values.put(key, now);
        if (old == null ? now == null : now != null && old.value().equals(now.value())) {
          continue;
        }
        var origin = ChangeOrigin.of(entry);
        if (changes.isEmpty() || !changes.getLast().origin.equals(origin)) {
          changes.add(new Change(origin));
        }
        changes.getLast().add(key, old, now);
      }
      changes.forEach(change -> print(change, transaction.getLast()));
      transaction.clear();
    }

    private void print(Change change, Entry last) {
      var diff =
          ConfigDiff.between(Snapshots.create(0, change.before), Snapshots.create(0, change.after));
      if (!diff.isEmpty() && !done.isDone()) {
        String end =
            "at revision %s, %s%s"
                .formatted(
                    last.revision(),
                    last.created().truncatedTo(ChronoUnit.SECONDS),
                    change.origin.text());
        difference.print(out(), json(), diff, last.revision(), end, change.origin.fields());
      }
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
