package io.holdfast.cli.bench.jnats;

import io.holdfast.kv.Waiting;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.net.remote.RemoteCluster;
import io.holdfast.net.remote.RemoteOptions;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.Nats;
import io.nats.client.api.ClusterInfo;
import java.io.IOException;
import java.util.List;

/** Finds the URL of the leader among those of a cluster that this process started. */
final class LeaderFinder {
  private LeaderFinder() {}

  /** The URLs must be in the order of the nodes' numbers. */
  static String ofHoldfast(List<String> urls) throws IOException, InterruptedException {
    RemoteOptions options = RemoteOptions.to(urls.toArray(String[]::new)).build();
    try (var scheduler = ThreadScheduler.create("bench");
        var cluster = RemoteCluster.connect(options, scheduler)) {
      var leader = Waiting.on(cluster.status()).leader();
      return urls.get(leader.orElseThrow(() -> noLeader(urls)).number() - 1);
    }
  }

  /** In NATS, each bucket has its own leader. */
  static String ofNats(List<String> urls, String bucket) throws IOException, InterruptedException {
    for (String url : urls) {
      Connection connection = Nats.connect(url);
      try {
        ClusterInfo cluster =
            connection.jetStreamManagement().getStreamInfo("KV_" + bucket).getClusterInfo();
        if (cluster != null
            && connection.getServerInfo().getServerName().equals(cluster.getLeader())) {
          return url;
        }
      } catch (JetStreamApiException e) {
        throw new IOException("cannot find the leader at " + url + ": " + e.getMessage(), e);
      } finally {
        connection.close();
      }
    }
    throw noLeader(urls);
  }

  private static IOException noLeader(List<String> urls) {
    return new IOException("none of " + urls + " is the leader");
  }
}
