package io.holdfast.raft.internal.link;

import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcFactory;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcResponseFactory;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.JRaftServiceLoader;
import com.alipay.sofa.jraft.util.SPI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Gives Holdfast's nodes their own RPC transport. JRaft has one factory per JVM, so all other
 * callers are forwarded to the factory that JRaft would have chosen without this one.
 */
@SPI(priority = 100)
public final class LinkRpcFactory implements RaftRpcFactory {
  /** Marks a request for a client as coming from a Holdfast node. */
  private static final ConfigHelper<RpcClient> LINKED = client -> {};

  private final Optional<RaftRpcFactory> next;

  /** Called by JRaft's service loader. */
  public LinkRpcFactory() {
    next = findNext();
  }

  private static Optional<RaftRpcFactory> findNext() {
    var providers = new ArrayList<Class<RaftRpcFactory>>();
    JRaftServiceLoader.load(RaftRpcFactory.class).classIterator().forEachRemaining(providers::add);
    return providers.stream()
        .filter(LinkRpcFactory::isUsable)
        .max(Comparator.comparingInt(LinkRpcFactory::priority))
        .map(LinkRpcFactory::create);
  }

  private static boolean isUsable(Class<?> provider) {
    // jraft-core always registers its Bolt factory, even if Bolt is excluded.
    return provider.getSimpleName().equals("BoltRaftRpcFactory")
        ? provider.getResource("/com/alipay/remoting/rpc/RpcClient.class") != null
        : provider != LinkRpcFactory.class;
  }

  private static int priority(Class<?> provider) {
    SPI spi = provider.getAnnotation(SPI.class);
    return spi == null ? 0 : spi.priority();
  }

  private static RaftRpcFactory create(Class<RaftRpcFactory> provider) {
    try {
      return provider.getConstructor().newInstance();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot create the JRaft transport " + provider.getName(), e);
    }
  }

  @Override
  public void registerProtobufSerializer(String className, Object... args) {
    next.ifPresent(factory -> factory.registerProtobufSerializer(className, args));
  }

  @Override
  public @Nullable ConfigHelper<RpcClient> defaultJRaftClientConfigHelper(RpcOptions options) {
    return options instanceof LinkedNodeOptions
        ? LINKED
        : next().defaultJRaftClientConfigHelper(options);
  }

  @Override
  public @Nullable ConfigHelper<RpcServer> defaultJRaftServerConfigHelper(RpcOptions options) {
    return next().defaultJRaftServerConfigHelper(options);
  }

  @Override
  @SuppressWarnings("ReferenceEquality")
  public RpcClient createRpcClient(@Nullable ConfigHelper<RpcClient> helper) {
    return helper == LINKED ? new LinkRpcClient() : next().createRpcClient(helper);
  }

  @Override
  public RpcServer createRpcServer(Endpoint endpoint, @Nullable ConfigHelper<RpcServer> helper) {
    return next().createRpcServer(endpoint, helper);
  }

  @Override
  public RpcResponseFactory getRpcResponseFactory() {
    return next.map(RaftRpcFactory::getRpcResponseFactory).orElse(DEFAULT);
  }

  @Override
  public boolean isReplicatorPipelineEnabled() {
    return next.map(RaftRpcFactory::isReplicatorPipelineEnabled).orElse(true);
  }

  @Override
  public void ensurePipeline() {
    next.ifPresent(RaftRpcFactory::ensurePipeline);
  }

  private RaftRpcFactory next() {
    return next.orElseThrow(() ->
        new IllegalStateException(
            "JRaft has no RPC transport for this application: declare jraft-core as a direct"
                + " dependency, because kv-raft excludes Bolt"));
  }
}
