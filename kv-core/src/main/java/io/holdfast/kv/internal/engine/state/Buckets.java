package io.holdfast.kv.internal.engine.state;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketId;
import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.command.Refusal;
import io.holdfast.kv.internal.engine.command.WallTime;
import io.holdfast.kv.internal.engine.table.StateUsage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Creates, updates and deletes buckets, maintaining their read views and quota usage. Confined to
 * the apply thread.
 */
final class Buckets {
  final Tables tables = new Tables();
  final Quota quota = new Quota();

  private final TreeMap<String, BucketState> byName = new TreeMap<>();
  private long incarnations;

  @Nullable BucketState find(String name) {
    return byName.get(name);
  }

  /** Returns all buckets in name order. */
  Collection<BucketState> all() {
    return byName.values();
  }

  /** Returns the highest incarnation assigned so far. */
  long incarnations() {
    return incarnations;
  }

  Outcome create(BucketConfig config, ApplyTime now, long minIncarnation) {
    BucketState existing = find(config.name());
    if (existing != null) {
      return existing.config().equals(config)
          ? new Outcome.BucketReady(existing.id.incarnation(), false)
          : refused(Refusal.Code.BUCKET_EXISTS, config.name());
    }
    long growth = StateUsage.ofConfig(config);
    Refusal refusal = quota.refusal(config.name(), growth);
    boolean suitsLocks = config.history() == 1 && !config.limitMarkerTtl().isZero();
    if (refusal != null && !(suitsLocks && quota.fitsReserve(0, growth))) {
      return new Outcome.Refused(refusal);
    }
    var created = new WallTime(now.wallNanos());
    incarnations = Math.max(incarnations + 1, minIncarnation);
    tables.showLastIncarnation(incarnations);
    var id = new BucketId(config.name(), incarnations);
    put(new BucketState(id, config, created, quota, tables.republishing));
    return new Outcome.BucketReady(incarnations, true);
  }

  /** Applies a new configuration if the change is allowed and fits the quota. */
  Outcome reconfigure(BucketState bucket, BucketConfig config, ApplyTime now) {
    Refusal refusal = ConfigChange.refusal(bucket.config(), config);
    if (refusal == null) {
      refusal = quota.refusal(config.name(), bucket.share.growth(config));
    }
    if (refusal != null) {
      return new Outcome.Refused(refusal);
    }
    bucket.reconfigure(config, now);
    tables.changed();
    return new Outcome.BucketReady(bucket.id.incarnation(), false);
  }

  Outcome setConsumer(Command.SetConsumer command) {
    BucketState bucket = find(command.bucket());
    if (bucket == null) {
      return notFound(command.bucket());
    }
    Outcome outcome = bucket.consumers.apply(command);
    bucket.count();
    if (command.action() != Command.SetConsumer.Action.UPDATE
        || !command.consumer().config().isEmpty()) {
      tables.changed();
    }
    return outcome;
  }

  Outcome delete(BucketState bucket) {
    byName.remove(bucket.id.name());
    tables.remove(bucket.id.name());
    bucket.share.end();
    bucket.table.end();
    return new Outcome.Removed(1);
  }

  static Outcome notFound(String bucket) {
    return refused(Refusal.Code.BUCKET_NOT_FOUND, bucket);
  }

  private static Outcome refused(Refusal.Code code, String subject) {
    return new Outcome.Refused(Refusal.of(code, subject));
  }

  /** Publishes the current quota usage to readers. */
  void showUsage() {
    tables.usage(quota.used(), quota.limit(), quota.source(), quota.isReserveUpgraded());
  }

  Outcome defaultQuota(Command.DefaultQuota command) {
    quota.useDefault(command.bytes(), command.reset());
    all().forEach(BucketState::count);
    quota.placeReserve();
    return new Outcome.QuotaSet(quota.limit());
  }

  List<CapturedBucket> capture() {
    var captured = new ArrayList<CapturedBucket>(byName.size());
    for (BucketState bucket : byName.values()) {
      captured.add(bucket.capture());
    }
    return captured;
  }

  /**
   * Replaces all buckets from a snapshot. Tables with an unchanged incarnation are reused; the
   * others are closed.
   */
  void restore(CapturedState captured) {
    incarnations = captured.header().incarnations();
    tables.showLastIncarnation(incarnations);
    quota.restore(captured.header().quota());
    var before = new TreeMap<>(byName);
    byName.clear();
    before.values().forEach(old -> old.share.end());
    for (CapturedBucket bucket : captured.buckets()) {
      String name = bucket.config().name();
      BucketState old = before.get(name);
      BucketState restored =
          BucketState.restore(bucket, old == null ? null : old.table, quota, tables.republishing);
      put(restored);
      if (old != null && old.id.equals(restored.id)) {
        before.remove(name);
      }
    }
    before.forEach((name, gone) -> {
      if (find(name) == null) {
        tables.remove(name);
      }
      gone.table.end();
    });
    showUsage();
  }

  private void put(BucketState bucket) {
    byName.put(bucket.id.name(), bucket);
    tables.put(bucket.id.name(), bucket.table);
  }
}
