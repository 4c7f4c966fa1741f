package io.holdfast.raft.internal.store;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.holdfast.raft.internal.engine.ConsensusGroup;
import io.holdfast.raft.internal.engine.GroupSettings;
import io.holdfast.raft.internal.engine.GroupStorage;
import io.holdfast.raft.internal.engine.Member;
import io.holdfast.raft.internal.engine.PeerIds;
import io.holdfast.raft.internal.engine.Replica;
import io.holdfast.raft.internal.engine.jraft.ConsensusGroups;
import io.holdfast.raft.internal.link.PeerLink;
import io.holdfast.raft.internal.link.PeerRequests;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Opens groups whose requests a test can drop or redirect. Nodes go by number. Thread-safe. */
final class FaultyPeers implements ConsensusGroup.Opener {
  /** Returns the node that receives a request, or {@link #NOBODY}. */
  interface Route {
    int of(int from, int to, Message request);
  }

  static final int NOBODY = 0;
  static final Route DIRECT = (from, to, request) -> to;

  private record Opened(GroupSettings settings, GroupStorage storage, PeerLink link) {}

  private record Direction(int from, int to) {}

  private final Queue<Direction> unanswered = new ConcurrentLinkedQueue<>();
  private final Map<Integer, Opened> nodes = new ConcurrentHashMap<>();
  private final Map<Integer, CountDownLatch> applyGates = new ConcurrentHashMap<>();
  private final AtomicLong directReplies = new AtomicLong();
  private final AtomicLong otherReplies = new AtomicLong();
  private volatile Set<Integer> older = Set.of();
  private volatile Route route = DIRECT;

  void route(Route other) {
    route = other;
  }

  /** Removes the term from read requests to and from these nodes, as release 0.5.0 has none. */
  void treatAsOlder(Set<Integer> numbers) {
    older = numbers;
  }

  void holdApply(int node, CountDownLatch until) {
    applyGates.put(node, until);
  }

  /** Counts the reads that a leader confirmed to a follower without heartbeats. */
  long directReplies() {
    return directReplies.get();
  }

  /** Counts all other replies to the read requests of followers. */
  long otherReplies() {
    return otherReplies.get();
  }

  boolean awaitsReply(int from, int to) {
    return unanswered.contains(new Direction(from, to));
  }

  boolean hasLongestLog(int node) {
    long last = Objects.requireNonNull(nodes.get(node)).storage().log().lastIndex();
    return nodes.values().stream().allMatch(other -> other.storage().log().lastIndex() <= last);
  }

  /** Starts an election at {@code candidate}, unknown to the Raft node of {@code leader}. */
  void depose(int leader, int candidate) throws RemotingException {
    Opened from = Objects.requireNonNull(nodes.get(leader));
    var request =
        TimeoutNowRequest.newBuilder()
            .setGroupId(from.settings().group())
            .setServerId(PeerIds.of(member(leader)).toString())
            .setPeerId(PeerIds.of(member(candidate)).toString())
            .setTerm(from.storage().vote().read().term());
    from.link().send(member(candidate).endpoint(), request.build(), (r, e) -> {}, TestCluster.LONG);
  }

  private Member member(int number) {
    return new Member(number, 0);
  }

  @Override
  public ConsensusGroup open(
      GroupSettings settings,
      GroupStorage storage,
      PeerLink link,
      Executor background,
      Replica replica) {
    int self = settings.self().number();
    nodes.put(self, new Opened(settings, storage, link));
    return ConsensusGroups.open(
        settings, storage, new Link(self, link), background, gated(self, replica));
  }

  private Replica gated(int self, Replica replica) {
    return (Replica)
        Proxy.newProxyInstance(
            Replica.class.getClassLoader(),
            new Class<?>[] {Replica.class},
            (proxy, method, arguments) -> {
              CountDownLatch gate = applyGates.get(self);
              if (gate != null && method.getName().equals("apply")) {
                gate.await();
              }
              try {
                return method.invoke(replica, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  private final class Link implements PeerLink {
    private final int self;
    private final PeerLink link;

    Link(int self, PeerLink link) {
      this.self = self;
      this.link = link;
    }

    @Override
    public void send(Endpoint peer, Message request, InvokeCallback callback, Duration timeout)
        throws RemotingException {
      // Recorded before routing, so that a change of route cannot miss the request.
      var direction = new Direction(self, Member.at(peer).number());
      unanswered.add(direction);
      InvokeCallback recording =
          new InvokeCallback() {
            @Override
            public void complete(Object reply, Throwable failure) {
              unanswered.remove(direction);
              callback.complete(reply, failure);
            }

            @Override
            public Executor executor() {
              return callback.executor();
            }
          };
      try {
        sendByRoute(peer, request, recording, timeout);
      } catch (RemotingException notSent) {
        unanswered.remove(direction);
        throw notSent;
      }
    }

    private void sendByRoute(
        Endpoint peer, Message request, InvokeCallback callback, Duration timeout)
        throws RemotingException {
      int to = route.of(self, Member.at(peer).number(), request);
      if (to == NOBODY) {
        throw new RemotingException("dropped by the test");
      }
      if (!(request instanceof ReadIndexRequest)) {
        link.send(member(to).endpoint(), request, callback, timeout);
        return;
      }
      Message sent =
          older.contains(self) || older.contains(to)
              ? request.toBuilder().setUnknownFields(UnknownFieldSet.getDefaultInstance()).build()
              : request;
      link.send(
          member(to).endpoint(),
          sent,
          (reply, failure) -> {
            count(reply);
            callback.complete(reply, failure);
          },
          timeout);
    }

    private void count(@Nullable Object reply) {
      boolean direct =
          reply instanceof ReadIndexResponse read && !read.getUnknownFields().asMap().isEmpty();
      (direct ? directReplies : otherReplies).incrementAndGet();
    }

    @Override
    public boolean isConnected(Endpoint peer) {
      return link.isConnected(peer);
    }

    @Override
    public void serve(PeerRequests handler) {
      link.serve(handler);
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
