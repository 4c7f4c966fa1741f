package io.holdfast.cli.demo;

import io.holdfast.cli.support.ProcessWorkspace;
import io.holdfast.config.ConfigView;
import io.holdfast.config.ConfigWriter;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * Runs the live configuration demo: many services watch one bucket over separate connections. It
 * shows propagation, rejection of an invalid value, rollback and starting without the server.
 * Confined to the demo's main thread.
 */
final class SettingsDemo {
  private static final int SERVICES = 100;
  private static final int CHANGES = 200;
  private static final int WARM_UP = 100;
  private static final int LAST = WARM_UP + CHANGES;

  /** The rollback target, recent enough to still be in the bucket's history. */
  private static final int GOOD = LAST - 10;

  private static final String KEY = "limits.parallel";
  private static final int AFTERWARDS = 7;

  private final DemoServer server;
  private final DemoView view;
  private final Path copy;
  private final Map<String, Boolean> checks = new LinkedHashMap<>();

  SettingsDemo(ProcessWorkspace place, DemoServer server, DemoView view) {
    this.server = server;
    this.view = view;
    this.copy = place.directory().resolve("settings.copy");
  }

  /** Runs the demo. Returns each check's description and whether it passed. */
  Map<String, Boolean> run() throws IOException, InterruptedException {
    try (var threads = ThreadScheduler.create("demo-services")) {
      try (var store = connect(threads)) {
        var settings = BucketConfig.builder("settings").history(64).build();
        runServices(store.createBucket(settings), threads);
      }
      startWithoutServer(threads);
    }
    return checks;
  }

  private KeyValueStore connect(ThreadScheduler threads) throws InterruptedException {
    return RemoteStore.connect(RemoteOptions.to(server.url()).scheduler(threads).build());
  }

  private void runServices(Bucket settings, ThreadScheduler threads) throws InterruptedException {
    settings.put(KEY, "0");
    var services = new ArrayList<DemoService>();
    try {
      for (int i = 0; i < SERVICES; i++) {
        Path file = i == 0 ? copy : null;
        services.add(new DemoService(connect(threads), KEY, threads, file));
      }
      view.line(SERVICES + " services watch " + KEY + ", each over its own connection");
      long good = change(settings, services);
      writeInvalidValue(settings, services, good);
    } finally {
      services.forEach(DemoService::close);
    }
  }

  /**
   * Makes a series of changes, waiting for each to reach every service.
   *
   * @return the revision of {@link #GOOD}
   */
  private long change(Bucket settings, List<DemoService> services) throws InterruptedException {
    var times = new Histogram(3);
    long good = 0;
    boolean all = true;
    for (int number = 1; number <= LAST && all; number++) {
      if (number == WARM_UP + 1) {
        times.reset();
      }
      long began = System.nanoTime();
      long revision = settings.put(KEY, Integer.toString(number));
      good = number == GOOD ? revision : good;
      for (DemoService service : services) {
        long seen = all ? service.awaitValue(number) : 0;
        all &= seen != 0;
        times.recordValue(Math.max(0, seen - began) / 1000);
      }
    }
    view.line(
        String.format(
            Locale.ROOT,
            "%d changes reached the services in %.1f ms (median), %.1f ms (p99)",
            CHANGES,
            times.getValueAtPercentile(50) / 1000.0,
            times.getValueAtPercentile(99) / 1000.0));
    checks.put(
        "every service saw every change, in order",
        all && services.stream().allMatch(DemoService::isInOrder));
    return good;
  }

  private void writeInvalidValue(Bucket settings, List<DemoService> services, long good)
      throws InterruptedException {
    settings.put(KEY, "many");
    boolean kept = true;
    for (DemoService service : services) {
      kept = kept && service.awaitRejection() && service.value() == LAST;
    }
    view.line("wrote an invalid value: " + services.get(0).rejection());
    checks.put("every service rejected the invalid value and kept the previous one", kept);

    long began = System.nanoTime();
    ConfigWriter.on(settings).rollBack(good);
    boolean back = true;
    for (DemoService service : services) {
      back = back && service.awaitValue(GOOD) != 0;
    }
    view.line(
        "rolled back to revision "
            + good
            + ": applied everywhere after "
            + (System.nanoTime() - began) / 1_000_000
            + " ms");
    checks.put("one rollback restored every service", back);
  }

  private void startWithoutServer(ThreadScheduler threads)
      throws IOException, InterruptedException {
    server.kill(view);
    try (var late =
        ConfigView.connecting(
            () -> connect(threads), "settings", options -> options.localCopy(copy))) {
      var limit = late.value(KEY, 1);
      var caughtUp = new CountDownLatch(1);
      limit.subscribe(value -> {
        if (value == AFTERWARDS) {
          caughtUp.countDown();
        }
      });
      ConfigView.State state = late.ready(Duration.ofMillis(200));
      boolean known = state == ConfigView.State.RESTORED && limit.get() == GOOD;
      view.line("a service starts without the server, from its local copy: " + limit.get());
      checks.put("a service started while the server was down", known);

      server.startAgain(view);
      try (var store = connect(threads)) {
        store.bucket("settings").put(KEY, Integer.toString(AFTERWARDS));
      }
      boolean reported = caughtUp.await(Progress.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      checks.put("that service caught up when the server returned", reported);
    }
  }
}
