package io.holdfast.net.remote;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Names;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.cluster.ClusterControl;
import io.holdfast.kv.cluster.ClusterStatus;
import io.holdfast.kv.cluster.NodeCredentials;
import io.holdfast.kv.cluster.NodeFinding;
import io.holdfast.kv.cluster.ProgressListener;
import io.holdfast.kv.cluster.QuotaControl;
import io.holdfast.kv.cluster.QuotaStatus;
import io.holdfast.kv.cluster.RestartReport;
import io.holdfast.kv.internal.backup.BackupDraft;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.net.extension.ClusterReply;
import io.holdfast.net.extension.ClusterVerb;
import io.holdfast.net.extension.ErrorCode;
import io.holdfast.net.extension.ExtensionSubject;
import io.holdfast.net.extension.InfoReply;
import io.holdfast.net.extension.StatusReply;
import io.holdfast.net.extension.Version;
import io.holdfast.net.extension.WireError;
import io.holdfast.net.extension.internal.AdminProtocol;
import io.holdfast.net.extension.internal.FindingsJson;
import io.holdfast.net.extension.internal.RestartJson;
import io.holdfast.net.json.JsonBody;
import io.holdfast.net.json.JsonFields;
import io.holdfast.net.remote.internal.connection.ConnectionSettings;
import io.holdfast.net.remote.internal.connection.ReconnectingTransport;
import io.holdfast.net.remote.internal.connection.StoreSurvey;
import io.holdfast.net.remote.internal.connection.Transport;
import io.holdfast.net.remote.internal.connection.Transport.Outgoing;
import io.holdfast.net.remote.internal.request.ApiFutures;
import io.holdfast.net.remote.internal.request.Call;
import io.holdfast.net.remote.internal.request.Call.Effect;
import io.holdfast.net.remote.internal.request.Call.Lane;
import io.holdfast.net.remote.internal.request.Reply;
import io.holdfast.net.remote.internal.request.Requester;
import io.holdfast.net.remote.internal.request.WireErrors;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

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
  long backup(Path file, ProgressListener progress)
      throws IOException, InterruptedException;

  /** Closes the connection. Idempotent. */
  @Override
  void close();
}
