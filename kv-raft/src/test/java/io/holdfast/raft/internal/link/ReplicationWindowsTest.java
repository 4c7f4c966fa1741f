package io.holdfast.raft.internal.link;

import static io.holdfast.raft.internal.link.ReplicationWindows.WIDE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.util.ThreadId;
import com.google.protobuf.ByteString;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plays JRaft's replicators against the RPC client. */
class ReplicationWindowsTest {
  private static final int NARROW = 1;
  private static final PeerId SLOW = new PeerId("slow", 1);
  private static final PeerId FAST = new PeerId("fast", 1);

  private final Map<PeerId, ThreadId> replicators = new HashMap<>();
  private final Queue<InvokeCallback> unanswered = new ArrayDeque<>();
  private final ReplicationWindows windows = new ReplicationWindows();
  private final LinkRpcClient client = new LinkRpcClient();

  @BeforeEach
  void replicateOneEntry() throws RemotingException {
    var options =
        new LinkedNodeOptions(
            fake(PeerLink.class, send -> unanswered.add((InvokeCallback) send[2])));
    windows.setMaxReplicatorInflightMsgs(NARROW);
    options.setRaftOptions(windows);
    client.registerConnectEventListener(
        fake(ReplicatorGroup.class, lookup -> replicators.get((PeerId) lookup[0])));
    client.init(options);
    for (PeerId peer : List.of(SLOW, FAST)) {
      replicators.put(peer, new ThreadId(peer, null));
      send(peer, 100);
      reply(true);
    }
  }

  @Test
  @Tag("G15")
  void shouldStayNarrowAfterATimeoutUntilTheFollowerStoresEntries() throws RemotingException {
    send(SLOW, 100);
    unanswered.remove().complete(null, new RemotingException("timed out"));
    send(SLOW, 0);
    reply(true);
    assertEquals(List.of(NARROW, WIDE), List.of(window(SLOW), window(FAST)));

    send(SLOW, 100);
    reply(false);
    assertEquals(NARROW, window(SLOW));

    send(SLOW, 100);
    reply(true);
    assertEquals(WIDE, window(SLOW));
  }

  @Test
  void shouldNarrowOnlyTheWindowOfTheFollowerWithABacklog() throws RemotingException {
    for (int i = 0; i < 16; i++) {
      send(SLOW, 16 << 10);
    }
    assertEquals(List.of(NARROW, WIDE), List.of(window(SLOW), window(FAST)));

    reply(true);
    assertEquals(WIDE, window(SLOW));
  }

  @Test
  void shouldStartNarrowInANewTerm() throws RemotingException {
    replicators.put(FAST, new ThreadId(FAST, null));
    send(FAST, 100);
    assertEquals(NARROW, window(FAST));

    reply(true);
    assertEquals(WIDE, window(FAST));
  }

  private int window(PeerId peer) {
    replicators.get(peer).lock();
    int limit = windows.getMaxReplicatorInflightMsgs();
    replicators.get(peer).unlock();
    return limit;
  }

  /** Sends an entry, or a probe if {@code bytes} is 0. */
  private void send(PeerId peer, int bytes) throws RemotingException {
    var request = AppendEntriesRequest.newBuilder().setTerm(1).setPeerId(peer.toString());
    request.setData(ByteString.copyFrom(new byte[bytes]));
    if (bytes > 0) {
      request.addEntries(EntryMeta.getDefaultInstance());
    }
    replicators.get(peer).lock();
    client.invokeAsync(peer.getEndpoint(), request.buildPartial(), null, (reply, e) -> {}, 1000);
    replicators.get(peer).unlock();
  }

  private void reply(boolean success) {
    var reply = AppendEntriesResponse.newBuilder().setTerm(1).setSuccess(success).build();
    unanswered.remove().complete(reply, null);
  }

  private static <T> T fake(Class<T> type, Function<Object[], Object> onlyMethod) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> onlyMethod.apply(arguments)));
  }
}
