package io.holdfast.raft.internal.engine.jraft;

import com.alipay.sofa.jraft.rpc.RaftRpcFactory;
import com.alipay.sofa.jraft.util.JRaftServiceLoader;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.raft.internal.link.LinkRpcFactory;
import java.util.ArrayList;

/** JRaft and Holdfast have service files of the same names, of which a merged jar may keep one. */
public final class ServiceFiles {
  private static final String MISSING =
      "a cluster node cannot reach its peers: Holdfast's entry is missing from META-INF/services/"
          + RaftRpcFactory.class.getName()
          + "; merge the service files when you build the jar, as with the"
          + " ServicesResourceTransformer of maven-shade-plugin";

  private ServiceFiles() {}

  /** Refuses a node that lacks its transport, unless it has no peers yet. */
  public static void check(boolean hasPeers) {
    var providers = new ArrayList<Class<?>>();
    JRaftServiceLoader.load(RaftRpcFactory.class, LinkRpcFactory.class.getClassLoader())
        .classIterator()
        .forEachRemaining(providers::add);
    if (providers.contains(LinkRpcFactory.class)) {
      return;
    }
    if (hasPeers) {
      throw new InvalidArgumentException(MISSING);
    }
    Log.of(ServiceFiles.class).warn("This cluster cannot grow, because {}", MISSING);
  }
}
