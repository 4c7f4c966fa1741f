package io.holdfast.cli.lease;

import io.holdfast.cli.support.ClientOptions;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.cli.support.Table;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.internal.text.DurationText;
import io.holdfast.locks.Leases;
import io.holdfast.locks.internal.protocol.LockKeys;
import io.holdfast.locks.internal.protocol.StoredLease;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Lists the leases of a bucket. */
@Command(
    name = "ls",
    aliases = "list",
    description = "List leases with their owner, remaining time and keys.")
final class LsCommand implements Callable<Integer> {
  private static final int PAGE = 100;
  private static final int MAX_KEYS_SHOWN = 10;

  @Spec private CommandSpec spec;
  @Mixin private ClientOptions client;

  @Option(names = "--json", description = "Print one JSON object per line.")
  private boolean json;

  @Option(
      names = "--bucket",
      paramLabel = "BUCKET",
      description =
          "Bucket to inspect, such as locks (default: leases; with the login of 'cluster add-app', its own).")
  private @Nullable String named;

  @Override
  public Integer call() throws Exception {
    return client.call(this::list);
  }

  private int list(KeyValueStore store) throws InterruptedException {
    store.capabilities().requireOwnedKeysAndTransactions("leases");
    List<StoredLease> leases = StoredLease.in(entries(store));
    Instant now = Instant.now();
    PrintWriter out = spec.commandLine().getOut();
    for (StoredLease lease : leases) {
      if (json) {
        out.println(json(lease, lease.remaining(now)));
      } else {
        print(out, lease, lease.remaining(now));
      }
    }
    return ExitCode.DONE;
  }

  private List<Entry> entries(KeyValueStore store) throws InterruptedException {
    String usual = client.defaultBucket(Leases.BUCKET);
    String bucket = named == null ? usual : named;
    try {
      return withRenewalTimes(store.bucket(bucket));
    } catch (NotFoundException e) {
      if (bucket.equals(usual)) {
        return List.of();
      }
      // The usual advice, 'kv add', would create a bucket that cannot store leases.
      throw new NotFoundException(
          "bucket '" + bucket + "' does not exist: check its name; the first lease creates it", e);
    }
  }

  /** Reads the leases again in pages, because a listing beyond one reply lacks the keep-alives. */
  private static List<Entry> withRenewalTimes(Bucket bucket) throws InterruptedException {
    var entries = new ArrayList<>(bucket.entries(">").items());
    List<String> leases = entries.stream().map(Entry::key).filter(LockKeys::isLease).toList();
    entries.removeIf(entry -> LockKeys.isLease(entry.key()));
    for (int from = 0; from < leases.size(); from += PAGE) {
      List<String> page = leases.subList(from, Math.min(leases.size(), from + PAGE));
      entries.addAll(bucket.entries(page.toArray(String[]::new)).items());
    }
    return entries;
  }

  private static String json(StoredLease lease, Duration remaining) {
    return Json.line(
        Fields.of("lease", lease.key())
            .and("owner", lease.owner())
            .and("ttl_ms", lease.ttl().toMillis())
            .and("remaining_ms", remaining.toMillis())
            .and("keys", lease.keys()));
  }

  private static void print(PrintWriter out, StoredLease lease, Duration remaining) {
    out.println(
        Table.NAMED.row(
            TerminalText.shown(lease.key()),
            "owned by %s, %s of %s left"
                .formatted(
                    TerminalText.shown(lease.owner()),
                    DurationText.display(remaining),
                    DurationText.of(lease.ttl()))));
    lease.keys().stream()
        .limit(MAX_KEYS_SHOWN)
        .forEach(key -> out.println("  " + TerminalText.shown(key)));
    if (lease.keys().size() > MAX_KEYS_SHOWN) {
      out.println("  use --json to list all " + lease.keys().size() + " keys");
    }
  }
}
