package io.holdfast.net.remote.internal.connection;

import io.nats.client.Connection;
import io.nats.client.ForceReconnectOptions;
import java.io.IOException;
import java.util.concurrent.RejectedExecutionException;

/** Drops the current connection without flushing and connects to the next server. */
final class ForcedReconnect {
  private static final long RETRY_MILLIS = 500;

  private ForcedReconnect() {}

  /**
   * Blocks until reconnected or closed.
   *
   * @throws InterruptedException if the client is closed while waiting
   */
  static void run(Connection connection) throws IOException, InterruptedException {
    while (connection.getStatus() != Connection.Status.CLOSED) {
      try {
        connection.forceReconnect(ForceReconnectOptions.FORCE_CLOSE_INSTANCE);
        return;
      } catch (RejectedExecutionException noThread) {
        // jnats could not start a thread and will not retry on its own.
        Thread.sleep(RETRY_MILLIS);
      }
    }
  }
}
