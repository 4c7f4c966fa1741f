package io.holdfast.raft.internal.store;

import static io.holdfast.raft.internal.store.TestCluster.LONG;
import static io.holdfast.raft.internal.store.TestCluster.once;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.WatchOptions;
import io.holdfast.raft.internal.engine.jraft.ConsensusGroups;
import io.holdfast.raft.internal.link.PeerLink;
import io.holdfast.raft.internal.link.PeerRequests;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("extended")
class FollowerWatchTest {
  private volatile boolean hideCommits;

  @Test
  void shouldNotifyWatchersWithoutAHeartbeatOrALaterWrite(@TempDir Path folder) throws Exception {
    try (var nodes = new TestCluster(folder, 3, Duration.ofSeconds(3))) {
      nodes.openGroupsWith((settings, storage, link, background, replica) ->
          ConsensusGroups.open(settings, storage, new CommitHidingLink(link), background, replica));
      nodes.begin(options -> options);
      once(() -> nodes.store(1).createBucket(BucketConfig.of("B")));
      long first = nodes.store(1).bucket("B").put("k", "first");
      var buckets = new ArrayList<Bucket>();
      var events = new LinkedBlockingQueue<Long>();
      for (int node = 1; node <= 3; node++) {
        Bucket bucket = nodes.store(node).bucket("B");
        buckets.add(bucket);
        bucket.watch(WatchOptions.all(), entry -> events.add(entry.revision()));
        assertEquals(first, events.poll(LONG.toSeconds(), TimeUnit.SECONDS));
      }
      hideCommits = true;

      for (int i = 0; i < 300; i++) {
        long revision = buckets.get(i % 3).put("k", "v" + i);
        for (int node = 1; node <= 3; node++) {
          assertEquals(revision, events.poll(LONG.toSeconds(), TimeUnit.SECONDS));
        }
      }
    }
  }

  private final class CommitHidingLink implements PeerLink {
    private final PeerLink link;

    CommitHidingLink(PeerLink link) {
      this.link = link;
    }

    @Override
    public void send(Endpoint peer, Message request, InvokeCallback callback, Duration timeout)
        throws RemotingException {
      Message sent =
          hideCommits && request instanceof AppendEntriesRequest append
              ? append.toBuilder().setCommittedIndex(0).build()
              : request;
      link.send(peer, sent, callback, timeout);
    }

    @Override
    public void serve(PeerRequests handler) {
      link.serve(handler);
    }

    @Override
    public boolean isConnected(Endpoint peer) {
      return link.isConnected(peer);
    }

    @Override
    public void disconnect(Endpoint peer) {
      link.disconnect(peer);
    }

    @Override
    public void close() {
      link.close();
    }
  }
}
