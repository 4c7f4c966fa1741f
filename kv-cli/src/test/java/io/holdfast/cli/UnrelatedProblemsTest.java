package io.holdfast.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.config.Audience;
import io.holdfast.config.ConfigView;
import io.holdfast.config.ConfigWriter;
import io.holdfast.config.Rollout;
import io.holdfast.election.Partitions;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Waiting;
import io.holdfast.locks.Locks;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.Jobs;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs each printed command while the other problems exist, and checks that those stay. */
@Tag("extended")
@Timeout(120)
class UnrelatedProblemsTest {
  private static final Duration LONG = Duration.ofSeconds(100);
  private static final Set<String> REPAIRED =
      Set.of(
          "deadlock ledgers",
          "lock-foreign doors",
          "setting-rejected app limits.parallel",
          "setting-rejected bad-rollout port",
          "rollout-withdrawn withdrawn",
          "store-nearly-full");
  private static final Set<String> ONLY_SHOWN =
      Set.of(
          "rollout-hides-change app",
          "lock-long-wait exports",
          "lock-long-hold imports",
          "partition-no-owner partitions",
          "job-failing jobs",
          "job-no-process retired-jobs");

  private final CommandsOnAServer status = new CommandsOnAServer("status");
  private final KeyValueStore store = status.store();
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
    status.close();
  }

  /** The two orders are opposite, so each command runs once beside each other problem. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldRepairOnlyTheProblemThatACommandIsPrintedFor(boolean reversed) throws Exception {
    Instant began = Instant.now().minusSeconds(1);
    plantLocks();
    plantSettings();
    plantWork();
    store.createBucket(BucketConfig.of("data")).put("large", "x".repeat(900_000));
    long used = Waiting.on(status.node().quota().quota()).used();
    assertEquals(0, Holdfast.run("quota", Long.toString(used * 6 / 5), "--url", status.url()));
    var expected = new TreeSet<>(REPAIRED);
    expected.addAll(ONLY_SHOWN);
    await(expected);
    for (Map<?, ?> problem : problems()) {
      Object since = problem.get("since");
      boolean unknown = problem.get("kind").toString().matches("store-.*|.*-no-.*");
      assertTrue(
          (unknown || problem.get("bucket").equals("bad-rollout"))
              ? since == null
              : Instant.parse(since.toString()).isAfter(began),
          problem::toString);
    }

    var order = new ArrayList<>(expected);
    Collections.shuffle(order, new Random(1));
    if (reversed) {
      Collections.reverse(order);
    }
    for (String problem : order) {
      String command = commands().get(problem);
      var words = new ArrayList<>(List.of(command.split(" ", -1)));
      words.set(0, "--url=" + status.url());
      Collections.rotate(words, -1);
      assertEquals(0, Holdfast.run(words.toArray(String[]::new)), command);
      if (REPAIRED.contains(problem)) {
        expected.remove(problem);
      }
      await(expected);
    }
    assertEquals("newer", store.bucket("app").get("mail.host").orElseThrow().value().utf8());
    assertTrue(Rollout.on(store.bucket("app")).staged().isPresent());
  }

  private void plantLocks() throws Exception {
    Locks ledgers = locks("ledgers");
    var one = Executors.newSingleThreadExecutor();
    var other = Executors.newSingleThreadExecutor();
    opened.push(one::shutdownNow);
    opened.push(other::shutdownNow);
    one.submit(() -> ledgers.mutex("a").acquire(LONG)).get();
    other.submit(() -> ledgers.mutex("b").acquire(LONG)).get();
    var unusedOne = one.submit(() -> ledgers.mutex("b").acquire(LONG));
    var unusedOther = other.submit(() -> ledgers.mutex("a").acquire(LONG));

    Locks doors = locks("doors");
    doors.mutex("door").acquire(LONG).close();
    store.bucket("doors").put("lock.door", "by hand");
    var unusedDoor = doors.mutex("door").acquireAsync(LONG);

    var exports = locks("exports").semaphore("exports", 1);
    exports.acquire(LONG);
    var unusedExport = exports.acquireAsync(LONG);
    locks("imports").mutex("imports").acquire(LONG);
  }

  private Locks locks(String bucket) {
    return open(Locks.on(store, options -> options.bucket(bucket)));
  }

  private void plantSettings() throws Exception {
    Bucket app = settings("app", "limits.parallel");
    stage(app, "mail.host", Audience.percent(100).maxRejections(0));
    app.put("mail.host", "newer");
    app.put("limits.parallel", "many");
    stage(settings("bad-rollout", "port"), "port", Audience.percent(100));
    stage(settings("withdrawn", "port"), "port", Audience.percent(100).maxRejections(0));
  }

  private Bucket settings(String name, String key) throws InterruptedException {
    Bucket bucket = store.createBucket(BucketConfig.builder(name).history(10).build());
    bucket.put(key, "16");
    var view = open(ConfigView.on(store, name, options -> options.instance("web-1")));
    view.value(key, 1);
    view.ready(LONG);
    return bucket;
  }

  private static void stage(Bucket bucket, String key, Audience audience)
      throws InterruptedException {
    Rollout.on(bucket).stage(ConfigWriter.on(bucket).edit().put(key, "text"), audience);
  }

  private void plantWork() throws Exception {
    try (var partitions = Partitions.on(store)) {
      var worker =
          partitions.of("tenants", List.of("a")).run((name, hold) -> new CountDownLatch(1).await());
      Eventually.until(LONG, "the owner", () -> !worker.owned().isEmpty());
    }
    try (var retired = Jobs.on(store, options -> options.bucket("retired-jobs"))) {
      retired.start(Job.every("retired", Duration.ofDays(36_500), run -> {}));
      Eventually.until(LONG, "the job", () -> !retired.statuses().isEmpty());
    }
    Jobs jobs = open(Jobs.on(store));
    jobs.start(
        Job.every(
            "report",
            Duration.ofDays(36_500),
            run -> {
              throw new IllegalStateException("fails on purpose");
            }));
    Eventually.until(LONG, "the job", () -> !jobs.statuses().isEmpty());
    jobs.trigger("report");
  }

  private <T extends AutoCloseable> T open(T client) {
    opened.push(client);
    return client;
  }

  private void await(Set<String> expected) throws Exception {
    try {
      Eventually.until(
          Duration.ofSeconds(30), "the problems", () -> commands().keySet().equals(expected));
    } finally {
      assertEquals(expected, commands().keySet());
    }
  }

  private List<Map<?, ?>> problems() throws Exception {
    status.run("--json", "--lock-threshold=1ms");
    return ((List<?>) JSON.std.mapFrom(status.printed()).get("problems"))
        .stream().<Map<?, ?>>map(each -> (Map<?, ?>) each).toList();
  }

  /** Returns the command of each problem, which is named by its kind, bucket and setting. */
  private Map<String, String> commands() throws Exception {
    var commands = new TreeMap<String, String>();
    for (Map<?, ?> fields : problems()) {
      Object setting = fields.get("kind").equals("setting-rejected") ? fields.get("name") : "";
      String name = (fields.get("kind") + " " + fields.get("bucket") + " " + setting).strip();
      // Whoever gets a repaired lock keeps it.
      if (!name.matches("lock-long-.* (ledgers|doors)")) {
        commands.put(name, String.valueOf(fields.get("command")));
      }
    }
    return commands;
  }
}
