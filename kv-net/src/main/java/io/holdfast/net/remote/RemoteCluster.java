package io.holdfast.net.remote;

import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.cluster.ProgressListener;
import io.holdfast.kv.cluster.QuotaControl;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.net.remote.internal.ClusterClient;
import io.holdfast.net.remote.internal.connection.ConnectionSettings;
import io.holdfast.net.remote.internal.connection.ReconnectingTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Administers a Holdfast cluster over a dedicated connection. Backups and the quota also work on a
 * standalone server. Thread-safe.
 *
 * <p>A change whose reply is lost is not retried. It fails with {@link IndeterminateException};
 * call {@link #status} to see whether it was applied.
 */
public interface RemoteCluster extends ClusterControl, QuotaControl, AutoCloseable {
  /**
   * Connects to a cluster node, waiting up to the connect timeout for each server.
   *
   * @param options the servers and connection settings
   * @param scheduler runs callbacks and timeouts; the caller must close it
   * @return the connected client
   * @throws io.holdfast.kv.UnavailableException if no server is reachable
   * @throws io.holdfast.kv.UnauthorisedException if the credentials are rejected
   * @throws InvalidArgumentException if the URLs lead to two stores
   * @throws InterruptedException if interrupted; no connection is left open
   */
  static RemoteCluster connect(RemoteOptions options, Scheduler scheduler)
      throws InterruptedException {
    ConnectionSettings settings = RemoteOptions.settingsOf(options);
    return ClusterClient.over(ReconnectingTransport.connect(settings), settings, scheduler);
  }

  /**
   * Connects like {@link #connect}, but accepts URLs that lead to two stores, in order to report
   * them.
   *
   * @param options the servers and connection settings
   * @param scheduler runs callbacks and timeouts; the caller must close it
   * @return the connected client
   * @throws InterruptedException if interrupted; no connection is left open
   */
  static RemoteCluster connectToAny(RemoteOptions options, Scheduler scheduler)
      throws InterruptedException {
    ConnectionSettings settings = RemoteOptions.settingsOf(options);
    return ClusterClient.over(ReconnectingTransport.connectToAny(settings), settings, scheduler);
  }

  /**
   * Reads how much longer a restored store rejects owned keys, such as locks, in all buckets.
   *
   * @return the rest of the lock delay, or zero if it has ended or the server does not report it
   */
  CompletableFuture<Duration> lockDelay();

  /**
   * Reads the longer lock delay that a granted lease in the restored data gave to its bucket.
   *
   * @param bucket the name of an existing bucket
   * @return the rest of that delay, or zero if there is none
   */
  CompletableFuture<Duration> lockDelay(String bucket);

  /**
   * Saves all buckets as of one instant, with every write acknowledged before this call. The data
   * is streamed, and the file appears only once it is complete, verified and synced.
   *
   * @param file the file to create, which must not exist
   * @param progress receives the number of bytes downloaded
   * @return the size of the file
   * @throws IOException if the file cannot be written
   * @throws InterruptedException if interrupted
   */
  long backup(Path file, ProgressListener progress) throws IOException, InterruptedException;

  /** Closes the connection. Idempotent. */
  @Override
  void close();
}
