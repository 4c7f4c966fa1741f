package io.holdfast.raft.internal.link;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.util.ThreadId;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * JRaft options that give each follower its own limit of requests in flight. The configured limit
 * assumes the largest entries, and is too small for overlapping batches.
 *
 * <p>JRaft does not say for which follower it reads the limit, but it holds the lock of that
 * follower's replicator. If it holds none, the configured limit applies. Thread-safe.
 */
public class ReplicationWindows extends RaftOptions {
  /** The limit for a follower whose window {@linkplain FollowerWindow#isWide is wide}. */
  public static final int WIDE = 32;

  private static final VarHandle LOCK = lockField();

  private record Follower(ThreadId replicator, FollowerWindow window) {}

  private final Map<PeerId, Follower> followers = new ConcurrentHashMap<>();
  private volatile Function<PeerId, @Nullable ThreadId> replicators = peer -> null;

  private static VarHandle lockField() {
    try {
      return MethodHandles.privateLookupIn(ThreadId.class, MethodHandles.lookup())
          .findVarHandle(ThreadId.class, "lock", ReentrantLock.class);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("unsupported version of jraft-core: no replicator lock", e);
    }
  }

  /** Sets the source of each peer's current replicator. */
  public void findReplicatorsWith(Function<PeerId, @Nullable ThreadId> source) {
    replicators = source;
  }

  @Override
  public int getMaxReplicatorInflightMsgs() {
    FollowerWindow window = ofThisThread();
    return window != null && window.isWide() ? WIDE : super.getMaxReplicatorInflightMsgs();
  }

  /** Returns the window of the peer to which the calling replicator is sending. */
  public FollowerWindow of(String peerId) {
    FollowerWindow known = ofThisThread();
    if (known != null) {
      return known;
    }
    followers.keySet().removeIf(each -> replicators.apply(each) == null);
    var window = new FollowerWindow();
    PeerId peer = PeerId.parsePeer(peerId);
    ThreadId replicator = replicators.apply(peer);
    if (replicator != null) {
      followers.put(peer, new Follower(replicator, window));
    }
    return window;
  }

  private @Nullable FollowerWindow ofThisThread() {
    for (Follower each : followers.values()) {
      if (((ReentrantLock) LOCK.get(each.replicator())).isHeldByCurrentThread()) {
        return each.window();
      }
    }
    return null;
  }
}
