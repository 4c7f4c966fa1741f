package io.holdfast.samples;

import io.holdfast.election.Candidacy;
import io.holdfast.election.Elections;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.node.HoldfastNode;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** Collects mail on one instance of a service at a time, across a rolling restart. */
public final class CollectorSample {
  private CollectorSample() {}

  /** Runs two instances on an in-memory store and stops the first. */
  public static void main(String[] args) throws InterruptedException {
    try (var node = HoldfastNode.builder().memory().start()) {
      run(node.store()).forEach(System.out::println);
    }
  }

  static List<Mail> run(KeyValueStore store) throws InterruptedException {
    var inbox = new Inbox();
    Mail first;
    try (var second = Elections.on(store)) {
      try (var elections = Elections.on(store)) {
        collect(elections, "host-1:8080", inbox);
        inbox.waiting.add("invoice");
        first = inbox.collected.take();
        collect(second, "host-2:8080", inbox);
      }
      // The first instance has stopped, as in a rolling restart.
      inbox.waiting.add("reminder");
      return List.of(first, inbox.collected.take());
    }
  }

  private static Candidacy collect(Elections elections, String address, Inbox inbox) {
    return elections
        .election("collector")
        .runWhileLeader(
            Bytes.utf8(address),
            term -> {
              while (term.isLeader()) {
                inbox.collectNext(address, term.epoch());
              }
            });
  }

  /** A message, the instance that collected it, and that leader's epoch. */
  record Mail(String subject, String by, FencingToken epoch) {
    @Override
    public String toString() {
      return subject + " collected by " + by + " in epoch " + epoch;
    }
  }

  /** The pending and collected mail. Thread-safe. */
  private static final class Inbox {
    final BlockingQueue<String> waiting = new LinkedBlockingQueue<>();
    final BlockingQueue<Mail> collected = new LinkedBlockingQueue<>();

    /** Collects the next message, blocking until one arrives or the thread is interrupted. */
    void collectNext(String by, FencingToken epoch) throws InterruptedException {
      collected.add(new Mail(waiting.take(), by, epoch));
    }
  }
}
