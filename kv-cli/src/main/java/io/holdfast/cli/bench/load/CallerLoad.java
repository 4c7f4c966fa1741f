package io.holdfast.cli.bench.load;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;

/** Runs callers that each repeat one operation, in a closed loop or at a fixed rate. */
final class CallerLoad implements Load {
  /** Avoids flooding a server that fails fast. */
  private static final long PAUSE_AFTER_ERROR_NANOS = 1_000_000;

  private final CallerPool threads;
  private final List<Operation> operations;
  private final Pace.Factory paces;
  private final AutoCloseable clients;

  /**
   * Creates a load with one caller per operation.
   *
   * @param perSecond the total rate, or 0 for a closed loop
   * @param clients closed together with this load
   */
  CallerLoad(List<Operation> operations, long perSecond, AutoCloseable clients) {
    this(operations, Pace.at(perSecond, false), clients);
  }

  CallerLoad(List<Operation> operations, Pace.Factory paces, AutoCloseable clients) {
    this.threads = new CallerPool(operations.size());
    this.operations = List.copyOf(operations);
    this.paces = paces;
    this.clients = clients;
  }

  @Override
  public RoundResult round(Duration length) throws InterruptedException {
    long start = System.nanoTime();
    long end = start + length.toNanos();
    Pace pace = paces.between(start, end);
    var all = new Tally();
    threads
        .run(
            operations.stream()
                .map(operation -> (Callable<Tally>) () -> drive(operation, pace, end))
                .toList(),
            length)
        .forEach(all::add);
    RoundResult result = all.over((System.nanoTime() - start) / 1e9);
    return result.with(Metric.RETRIES, (double) all.refused() / Math.max(1, all.done()));
  }

  private static Tally drive(Operation operation, Pace pace, long end) {
    var tally = new Tally();
    for (long began = pace.awaitTurn(); began - end < 0; began = pace.awaitTurn()) {
      try {
        int refused = operation.run();
        tally.succeeded(System.nanoTime() - began, refused);
        operation.undo();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        break;
      } catch (Exception e) {
        tally.failed(e);
        LockSupport.parkNanos(PAUSE_AFTER_ERROR_NANOS);
      }
    }
    return tally;
  }

  @Override
  public void close() {
    threads.close();
    Closeables.quietly(clients);
  }
}
