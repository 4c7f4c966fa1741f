package io.holdfast.compatibility;

import io.holdfast.compatibility.Client.Access;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/** Clients of both builds that compete for the same locks until closed. */
final class LockTraffic implements AutoCloseable {
  private static final int CLIENTS_PER_BUILD = 3;
  private static final int GRANTS_PER_STAGE = 4;
  private static final Duration BRIEFLY = Duration.ofMillis(10);

  private final LockInvariants invariants = new LockInvariants();
  private final List<Client> clients = new ArrayList<>();
  private final List<Worker> workers = new ArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Servers servers;
  private volatile boolean stopping;

  private record Worker(String name, AtomicInteger grants, Future<?> task) {}

  LockTraffic(Servers servers) {
    this.servers = servers;
  }

  void start(Build build, Duration leaseTtl) throws Exception {
    for (int i = 0; i < CLIENTS_PER_BUILD; i++) {
      Client client = build.connect(servers.urls(), leaseTtl);
      clients.add(client);
      for (Access access : Access.values()) {
        var grants = new AtomicInteger();
        Future<?> task =
            threads.submit(() -> {
              compete(client, access, grants);
              return null;
            });
        workers.add(new Worker(access + " of " + build + " client " + i, grants, task));
      }
    }
  }

  private void compete(Client client, Access access, AtomicInteger grants) throws Exception {
    for (int attempt = 1; !stopping; attempt++) {
      String newest = invariants.newestToken(access);
      // Some attempts give up in mid-queue. The others outlast awaitProgress, so that a retry
      // cannot hide a missed hand-off.
      var grant =
          client.tryAcquire(access, attempt % 4 == 0 ? BRIEFLY : Client.TIMEOUT.multipliedBy(2));
      grant.ifPresent(held -> invariants.enter(access, held.token(), newest));
      Eventually.pass(BRIEFLY);
      if (grant.isPresent()) {
        invariants.leave(access);
        grant.get().release().close();
        grants.incrementAndGet();
      }
    }
  }

  /** Waits until every worker has had further grants, and rethrows any violation. */
  void awaitProgress(String stage) throws Exception {
    var goals = new LinkedHashMap<Worker, Integer>();
    workers.forEach(worker -> goals.put(worker, worker.grants().get() + GRANTS_PER_STAGE));
    for (Worker worker : workers) {
      Eventually.until(
          Client.TIMEOUT,
          stage + ": progress for " + worker.name(),
          () -> {
            check(stage);
            return worker.grants().get() >= goals.get(worker);
          });
    }
    System.out.println(
        stage
            + ": "
            + workers.stream().mapToInt(worker -> worker.grants().get()).sum()
            + " grants so far");
  }

  /** Lets the queues drain. */
  void finish() throws Exception {
    stopping = true;
    Eventually.until(
        Client.TIMEOUT,
        "empty queues",
        () -> workers.stream().allMatch(worker -> worker.task().isDone()));
    check("draining");
  }

  private void check(String stage) throws IOException, InterruptedException {
    servers.checkAlive();
    for (Worker worker : workers) {
      try {
        if (worker.task().isDone()) {
          worker.task().get();
        }
      } catch (ExecutionException e) {
        throw new AssertionError(stage + ": " + worker.name() + ": " + e.getCause(), e);
      }
    }
  }

  @Override
  public void close() {
    stopping = true;
    threads.shutdownNow();
    clients.forEach(Client::close);
  }
}
