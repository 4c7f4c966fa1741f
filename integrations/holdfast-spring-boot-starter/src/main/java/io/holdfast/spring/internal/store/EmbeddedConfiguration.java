package io.holdfast.spring.internal.store;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.node.HoldfastNode;
import io.holdfast.raft.PeerTls;
import io.holdfast.raft.internal.cluster.PeerAddress;
import io.holdfast.spring.NodeCustomizer;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Objects;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Starts a node in this process if any {@code holdfast.embedded} property is set. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(name = "io.holdfast.node.HoldfastNode")
@Conditional(EmbeddedConfiguration.Requested.class)
class EmbeddedConfiguration {
  @Bean
  HoldfastNode holdfastNode(
      HoldfastProperties properties,
      ObjectProvider<MeterRegistry> meters,
      ObjectProvider<NodeCustomizer> customizers) {
    if (!properties.url().isEmpty()) {
      throw SetupException.twoStores("holdfast.embedded.*");
    }
    var settings = Objects.requireNonNull(properties.embedded());
    if (settings.memory() == (settings.dataDir() != null)) {
      throw new SetupException(
          "The embedded node needs exactly one place for its data.",
          "Set either holdfast.embedded.data-dir or holdfast.embedded.memory=true.");
    }
    var node = HoldfastNode.builder();
    ClientSettings.path(settings.dataDir()).ifPresentOrElse(node::data, node::memory);
    if (settings.port() != null) {
      node.listen(settings.host(), settings.port());
    }
    if (settings.insecure()) {
      node.insecure();
    }
    cluster(settings, node);
    meters.ifUnique(node::meters);
    customizers.orderedStream().forEach(customizer -> customizer.customize(node));
    return node.start();
  }

  private static void cluster(HoldfastProperties.Embedded settings, HoldfastNode.Builder node) {
    var peers = new HashMap<String, InetSocketAddress>();
    settings
        .cluster()
        .forEach((name, address) ->
            peers.put(name, PeerAddress.parse("holdfast.embedded.cluster." + name, address)));
    node.cluster(peers);
    ClientSettings.text(settings.node()).ifPresent(node::node);
    ClientSettings.text(settings.joinToken()).ifPresent(node::join);
    if (settings.newCluster()) {
      node.newCluster();
    }
    var tls = settings.peerTls();
    if (tls != null) {
      if (tls.ca() == null || tls.certificate() == null || tls.key() == null) {
        throw new SetupException(
            "holdfast.embedded.peer-tls is incomplete.", "Set its ca, certificate and key.");
      }
      node.peerTls(new PeerTls(tls.ca().toPath(), tls.certificate().toPath(), tls.key().toPath()));
    }
  }

  /** The node closes its store. */
  @Bean(destroyMethod = "")
  KeyValueStore holdfastStore(HoldfastNode node) {
    return node.store();
  }

  static final class Requested implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return Binder.get(context.getEnvironment())
          .bind("holdfast.embedded", HoldfastProperties.Embedded.class)
          .map(settings -> !settings.shared())
          .orElse(false);
    }
  }
}
