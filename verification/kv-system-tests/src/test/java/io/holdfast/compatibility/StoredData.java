package io.holdfast.compatibility;

import io.holdfast.config.ConfigView;
import io.holdfast.config.StoreConnector;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Headers;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.WriteOptions;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.Locks;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.JobStatus;
import io.holdfast.schedule.Jobs;
import io.holdfast.schedule.Run;
import io.holdfast.schedule.Work;
import io.holdfast.testkit.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * One of everything that Holdfast stores. Runs on both builds, so it must use only the first
 * release's API. Descriptions name each field, because {@code toString} may change between
 * versions.
 */
record StoredData(KeyValueStore store, Locks locks, String name, Path directory) {
  private static final Duration DAY = Duration.ofDays(1);
  private static final List<String> KEYS =
      List.of("history", "deleted", "purged", "binary", "ttl", "lease", "owned", "first", "second");

  void write() throws Exception {
    writeKeys();
    writeLocks();
    writeJob();
    writeConfig();
  }

  private void writeKeys() throws InterruptedException {
    store.createBucket(BucketConfig.of(name)).put("history", "of a removed bucket");
    store.deleteBucket(name);
    var config =
        BucketConfig.builder(name)
            .history(3)
            .ttl(DAY.multipliedBy(2))
            .maxBytes(1 << 20)
            .maxValueBytes(1024)
            .metadata(Map.of("team", "a"));
    store.createBucket(config.build());
    Bucket bucket = store.updateBucket(config.description("edited").build());
    long revision = bucket.create("history", Bytes.utf8("0"));
    for (int i = 1; i <= 4; i++) {
      revision = bucket.update("history", Bytes.utf8("value " + i), revision);
    }
    bucket.delete("deleted", bucket.put("deleted", "kept in history"));
    bucket.purge("purged", bucket.put("purged", "not kept"));
    var plain = WriteOptions.DEFAULT;
    bucket.put("binary", Bytes.wrap(new byte[] {0, -1, 10}), plain.headers(Headers.of("A", "b")));
    bucket.put("ttl", Bytes.utf8("for a day"), plain.ttl(DAY));
    var lease = new LeaseRef("lease", bucket.create("lease", Bytes.EMPTY, plain.ttl(DAY)));
    bucket.put("owned", Bytes.utf8("ends with the lease"), plain.ownedBy(lease));
    bucket.commit(
        Transaction.when(new Condition.FewerUnder("none.", 1))
            .then(plain.put("first", Bytes.utf8("1")))
            .then(plain.put("second", Bytes.utf8("2")))
            .build());
  }

  private void writeLocks() throws Exception {
    locks.mutex(name).acquire(Client.TIMEOUT);
    locks.readWriteLock(name).readLock().acquire(Client.TIMEOUT);
    locks.semaphore(name, 1).resize(2);
    locks.semaphore(name, 2).acquire(Client.TIMEOUT);
    var _ = locks.mutex(name).acquireAsync(DAY);
    Eventually.until(Client.TIMEOUT, "a waiter", () -> !locks.status(name).waiters().isEmpty());
  }

  private void writeJob() throws Exception {
    try (var jobs = Jobs.on(store)) {
      runOnce(jobs, name, run -> {});
      jobs.pause(name);
    }
  }

  /** Starts a job, triggers it and waits for the run to end. */
  static void runOnce(Jobs jobs, String job, Work work) throws Exception {
    jobs.start(Job.every(job, Duration.ofDays(300), work));
    Eventually.until(
        Client.TIMEOUT,
        "the job",
        () -> jobs.statuses().stream().anyMatch(each -> each.job().equals(job)));
    jobs.trigger(job);
    Eventually.until(
        Client.TIMEOUT,
        "a finished run",
        () -> jobs.status(job).runs().stream().anyMatch(run -> run.ended() != null));
  }

  private void writeConfig() throws Exception {
    Bucket bucket = store.createBucket(BucketConfig.of(name + "-config"));
    bucket.put("greeting", "grüß = dich\nsecond line");
    try (var view = ConfigView.on(bucket, options -> options.localCopy(fallbackFile()))) {
      view.ready(Client.TIMEOUT);
      Eventually.until(Client.TIMEOUT, "the fallback file", () -> Files.exists(fallbackFile()));
    }
  }

  private Path fallbackFile() {
    return directory.resolve(name + ".config");
  }

  List<String> describe() throws Exception {
    return Stream.of(describeKeys(), describeLocks(), describeJob(), describeConfig())
        .flatMap(List::stream)
        .toList();
  }

  /** A restore changes incarnations and the last revision, and ends leases. */
  List<String> describeBackedUp() throws InterruptedException {
    return Stream.concat(describeKeys().stream(), describeJob().stream())
        .filter(line -> !line.matches("\\[(bucket|size|lease|owned),.*"))
        .toList();
  }

  private List<String> describeKeys() throws InterruptedException {
    var lines = new ArrayList<String>();
    Bucket bucket = store.bucket(name);
    BucketStatus status = bucket.status();
    BucketConfig config = status.config();
    lines.add(line("bucket", status.incarnation(), status.created(), status.lastRevision()));
    lines.add(line("size", status.keys(), status.entries(), status.bytes()));
    lines.add(
        line("limits", config.history(), config.ttl(), config.maxBytes(), config.maxValueBytes()));
    lines.add(line("labels", config.description(), config.metadata().get("team")));
    for (String key : KEYS) {
      for (Entry entry : bucket.history(key).items()) {
        String value = HexFormat.of().formatHex(entry.value().toArray());
        lines.add(line(key, entry.revision(), entry.kind(), entry.created(), value));
        lines.add(line(key, entry.headers().all("A"), entry.ttl().nanos(), entry.owner()));
      }
    }
    return lines;
  }

  private List<String> describeLocks() throws InterruptedException {
    LockStatus mutex = locks.status(name);
    LockStatus.Waiter waiter = mutex.waiters().get(0);
    return List.of(
        holder("mutex", mutex.holder().orElseThrow()),
        line("waiter", waiter.owner(), waiter.lease(), waiter.since()),
        holder("permit", locks.semaphore(name, 2).status().holders().get(0)),
        holder("reader", locks.readWriteLock(name).readLock().status().holders().get(0)));
  }

  private static String holder(String of, LockStatus.Holder holder) {
    return line(of, holder.owner(), holder.host(), holder.token(), holder.lease(), holder.since());
  }

  private List<String> describeJob() throws InterruptedException {
    try (var jobs = Jobs.on(store)) {
      JobStatus job = jobs.status(name);
      Run run = job.runs().get(0);
      return List.of(
          line("job", job.paused(), job.runs().size()),
          line("run", run.number(), run.cause(), run.outcome(), run.token(), run.by()),
          line("run times", run.scheduled(), run.started(), run.ended()));
    }
  }

  private List<String> describeConfig() throws Exception {
    StoreConnector offline =
        () -> {
          throw new UnavailableException("only the fallback file is available");
        };
    try (var view =
        ConfigView.connecting(
            offline, name + "-config", options -> options.localCopy(fallbackFile()))) {
      Eventually.until(
          Client.TIMEOUT,
          "values from the fallback file",
          () -> view.state() == ConfigView.State.RESTORED);
      return List.of(line("fallback", view.revision(), view.get("greeting").orElseThrow()));
    }
  }

  private static String line(Object... fields) {
    return Arrays.toString(fields);
  }
}
