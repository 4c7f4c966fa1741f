package io.holdfast.cli.bench.load;

import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes clients after measuring. Failures are only logged, since they cannot affect the results.
 */
final class Closeables {
  private static final Logger log = LoggerFactory.getLogger(Closeables.class);

  private Closeables() {}

  static void quietly(AutoCloseable resource) {
    try {
      resource.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (Exception e) {
      log.warn("Failed to close a benchmark client: {}", e.toString());
    }
  }

  static AutoCloseable all(List<? extends AutoCloseable> resources) {
    return () -> resources.forEach(Closeables::quietly);
  }
}
