package io.holdfast.cli.faults;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Steps that mostly wait for a server, several at once. Stateless. */
final class Together {
  private static final int THREADS = 8;

  private Together() {}

  /**
   * What each of {@code steps} returned, in their order, once all have ended.
   *
   * @throws IOException what the first of them failed with
   */
  static <T> List<T> all(List<Callable<T>> steps) throws IOException, InterruptedException {
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    try {
      var results = new ArrayList<T>();
      for (Future<T> each : threads.invokeAll(steps)) {
        results.add(each.get());
      }
      return results;
    } catch (ExecutionException e) {
      throw new IOException(String.valueOf(e.getCause()), e);
    } finally {
      threads.shutdownNow();
    }
  }
}
