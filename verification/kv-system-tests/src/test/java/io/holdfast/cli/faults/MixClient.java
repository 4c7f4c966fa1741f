package io.holdfast.cli.faults;

import io.holdfast.cli.faults.MixStore.Found;
import io.holdfast.cli.faults.MixStore.ToldException;
import io.holdfast.simulation.history.Op;
import io.holdfast.simulation.history.Op.Kind;
import io.holdfast.simulation.history.Op.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A client that makes one call after another on its own thread, and records the results. Until that
 * thread ends, only the number of its writes may be read.
 */
final class MixClient {
  private static final int HOT_KEYS = 8;

  private final String name;
  private final MixStore store;
  private final Random random;
  private final List<Op> history = new ArrayList<>();
  private final Map<String, Found> seen = new HashMap<>();
  private int written;
  private final AtomicInteger acknowledged = new AtomicInteger();

  MixClient(String name, MixStore store, long seed) {
    this.name = name;
    this.store = store;
    this.random = new Random(seed);
  }

  String name() {
    return name;
  }

  /** How many of its writes were acknowledged so far. Any thread. */
  int acknowledged() {
    return acknowledged.get();
  }

  /** Calls until {@code over}. */
  void run(BooleanSupplier over) {
    try {
      while (!over.getAsBoolean()) {
        step();
        TimeUnit.MILLISECONDS.sleep(random.nextInt(25)); // the load's own pace
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void step() throws InterruptedException {
    int dice = random.nextInt(100);
    String hot = "hot." + random.nextInt(HOT_KEYS);
    if (dice < 40) {
      call(Kind.GET, hot, null, null);
    } else if (dice < 60) {
      call(Kind.PUT, hot, value(), null);
    } else if (dice < 72) {
      Found known = seen.get(hot);
      if (known != null) {
        call(Kind.UPDATE, hot, value(), known);
      }
    } else if (dice < 76) {
      call(Kind.CREATE, hot, value(), null);
    } else if (dice < 78) {
      call(Kind.DELETE, hot, null, null);
    } else {
      call(Kind.PUT, "cold." + name + "." + written, value(), null);
    }
  }

  private String value() {
    return name + "-" + written++;
  }

  private void call(Kind kind, String key, @Nullable String value, @Nullable Found replaced)
      throws InterruptedException {
    String given = value == null ? "" : value;
    long began = System.nanoTime();
    Outcome outcome = Outcome.OK;
    long revision = 0;
    String shown = value;
    try {
      switch (kind) {
        case PUT -> revision = store.put(key, given);
        case CREATE -> revision = store.create(key, given);
        case UPDATE ->
            revision = store.update(key, given, replaced == null ? 0 : replaced.revision());
        case DELETE -> revision = store.delete(key);
        case GET -> {
          Found found = store.get(key);
          revision = found == null ? 0 : found.revision();
          shown = found == null ? null : found.value();
          if (found != null) {
            seen.put(key, found);
          }
        }
      }
    } catch (ToldException told) {
      outcome = told.outcome();
    }
    if (kind == Kind.GET && outcome != Outcome.OK) {
      return;
    }
    if (kind != Kind.GET && outcome == Outcome.OK) {
      acknowledged.incrementAndGet();
    }
    history.add(
        new Op(
            name,
            kind,
            key,
            shown,
            replaced == null ? null : replaced.value(),
            outcome,
            revision,
            began,
            System.nanoTime()));
  }

  List<Op> history() {
    return history;
  }

  void close() throws InterruptedException {
    store.close();
  }
}
