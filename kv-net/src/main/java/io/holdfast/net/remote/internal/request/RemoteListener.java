package io.holdfast.net.remote.internal.request;

import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.internal.connection.Transport;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Receives request and watch events for metrics. Implementations must be thread-safe and fast, and
 * must not throw.
 */
public interface RemoteListener {
  /** A listener that ignores all events. */
  RemoteListener NONE = new RemoteListener() {};

  /** Creates the listener for one connection, which records meters if the options ask for them. */
  static RemoteListener of(RemoteOptions options) {
    return options.meters().isEmpty()
        ? NONE
        : new RemoteMeters(options.meters().get(), options.connectionName());
  }

  /** Called when the store is ready. The arguments may be queried until it closes. */
  default void opened(Transport transport, Requester requester, IntSupplier openWatches) {}

  /**
   * Called when a call completes.
   *
   * @param nanos the duration, including retries
   * @param attempts the number of attempts sent, possibly 0
   * @param failure the failure, or null if the server replied
   */
  default void ended(Call call, long nanos, int attempts, @Nullable Throwable failure) {}

  /** Called when a lost connection has been restored. */
  default void reconnected() {}

  /** Called when a watch resumes with a new consumer. */
  default void resumed() {}

  /** Called when a watch reloads its state because history was lost. */
  default void resynced() {}

  /** Called when the store closes. */
  default void closed() {}
}
