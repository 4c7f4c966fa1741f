package io.holdfast.samples;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.locks.Locks;
import io.holdfast.locks.Mutex;
import io.holdfast.node.HoldfastNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs a nightly backup on one process, checking its lock before each step. */
public final class HoldTimesSample {
  private static final List<String> TABLES = List.of("accounts", "invoices", "payments");
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private HoldTimesSample() {}

  /** Runs the sample. */
  public static void main(String[] args) throws Exception {
    var archive = new Archive();
    try (var node = HoldfastNode.builder().memory().start();
        var locks = Locks.on(node.store())) {
      backUp(locks, archive);
      locks.semaphore("restores", 2).resize(3);
      System.out.println("copied under one lock: " + archive.copied());
      System.out.println("another backup can start immediately: " + canBegin(node.store()));
    }
  }

  static void backUp(Locks locks, Archive archive) throws InterruptedException {
    Mutex nightly =
        locks
            .mutex("backup")
            .withValue(Bytes.utf8(TABLES.size() + " tables"))
            .atLeast(Duration.ofMinutes(1))
            .atMost(Duration.ofHours(1));
    nightly.whileHeld(
        TIMEOUT,
        held -> {
          held.onLost(reason -> held.loss().ifPresent(System.err::println));
          for (String table : TABLES) {
            held.ensureHeldFor(Duration.ofSeconds(2));
            archive.copy(table, held.token(), held.limitTimeout(Duration.ofSeconds(30)));
          }
          return "done";
        });
  }

  static boolean canBegin(KeyValueStore store) throws InterruptedException {
    try (var others = Locks.on(store)) {
      return others.mutex("backup").tryAcquire().isPresent();
    }
  }

  /** The backup destination; each copy takes a token and a timeout. Thread-safe. */
  static final class Archive {
    private final List<String> copied = new ArrayList<>();
    private FencingToken highest = new FencingToken(0, 0);

    synchronized void copy(String table, FencingToken token, Duration longest) {
      if (highest.isAfter(token) || longest.compareTo(Duration.ofSeconds(30)) > 0) {
        throw new IllegalStateException(
            "stale token " + token + " or excessive timeout " + longest);
      }
      highest = token;
      copied.add(table);
    }

    synchronized List<String> copied() {
      return List.copyOf(copied);
    }
  }
}
