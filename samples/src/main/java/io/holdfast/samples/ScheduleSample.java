package io.holdfast.samples;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Entry;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.WatchOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Schedules the same jobs in three processes, kills a job's owner and shows another taking over.
 */
public final class ScheduleSample {
  static final String JOBS = "sample-jobs";
  static final String READINGS = "sample-readings";

  private static final int FLEET = 3;
  private static final int BEFORE_THE_KILL = 3;
  private static final int AFTER_THE_KILL = 3;

  private ScheduleSample() {}

  /** A value written by one run of the meter-reading job. */
  record Reading(String time, String by) {
    private static Reading of(Entry entry) {
      return new Reading(entry.key(), entry.value().utf8());
    }
  }

  /** Runs against the server given by {@code --url URL}, or an embedded one. */
  public static void main(String[] args) throws Exception {
    try (var server = SampleServer.from(args);
        var store = server.connect()) {
      var readings = run(server.url(), store);
      System.out.println(readings.size() + " readings, one at a time, by the whole fleet");
    }
  }

  /** Starts the processes, kills the leader and returns the readings in order. */
  static List<Reading> run(String url, KeyValueStore store) throws Exception {
    store.deleteBucket(JOBS);
    var bucket = SampleServer.emptyBucket(store, BucketConfig.of(READINGS));
    var arriving = new LinkedBlockingQueue<Reading>();
    var readings = new ArrayList<Reading>();
    Map<String, Process> fleet = new LinkedHashMap<>();
    var watch = bucket.watch(WatchOptions.all(), entry -> arriving.add(Reading.of(entry)));
    try {
      for (int number = 1; number <= FLEET; number++) {
        fleet.put("instance-" + number, start(url, "instance-" + number));
      }
      String leader = "";
      for (int i = 0; i < BEFORE_THE_KILL; i++) {
        leader = next(arriving, readings).by();
      }
      System.out.println(leader + " is killed");
      Objects.requireNonNull(fleet.get(leader)).destroyForcibly().waitFor();
      for (int i = 0; i < AFTER_THE_KILL; i++) {
        next(arriving, readings);
      }
    } finally {
      watch.close();
      fleet.values().forEach(Process::destroyForcibly);
    }
    return readings;
  }

  private static Reading next(BlockingQueue<Reading> arriving, List<Reading> readings)
      throws InterruptedException {
    var reading = arriving.poll(60, TimeUnit.SECONDS);
    if (reading == null) {
      throw new IllegalStateException("the meter-reading job has not run for a minute");
    }
    System.out.println(reading.time() + " by " + reading.by());
    readings.add(reading);
    return reading;
  }

  private static Process start(String url, String name) throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            ScheduleInstance.class.getName(),
            url,
            name)
        .inheritIO()
        .start();
  }
}
