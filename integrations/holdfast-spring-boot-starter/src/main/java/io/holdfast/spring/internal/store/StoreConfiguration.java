package io.holdfast.spring.internal.store;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.store.InMemoryStore;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.util.function.SingletonSupplier;

/** Provides the store. There is no default, because process-local locks would protect nothing. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnMissingBean(KeyValueStore.class)
@Import(EmbeddedConfiguration.class)
public class StoreConfiguration {
  /** Lives as long as the JVM, so that tokens keep growing across cached test contexts. */
  private static final SingletonSupplier<KeyValueStore> SHARED =
      SingletonSupplier.of(() -> InMemoryStore.open());

  /** Returns the store, unless it is a mock, on which no lock client can start. */
  public static KeyValueStore requireReal(KeyValueStore store) {
    if (store.capabilities() == null) {
      throw new SetupException(
          "Cannot create Holdfast's lock clients: the KeyValueStore bean seems to be a mock.",
          "Use @MockitoSpyBean with holdfast.embedded.shared=true, or keep the mock and set"
              + " holdfast.enabled=false.");
    }
    return store;
  }

  @Bean(destroyMethod = "")
  @ConditionalOnProperty("holdfast.embedded.shared")
  KeyValueStore holdfastSharedStore(HoldfastProperties properties) {
    if (!properties.url().isEmpty()) {
      throw SetupException.twoStores("holdfast.embedded.shared");
    }
    return SHARED.obtain();
  }

  @Bean
  @ConditionalOnMissingBean
  KeyValueStore holdfastStore(HoldfastProperties properties, ObjectProvider<MeterRegistry> meters)
      throws InterruptedException {
    if (properties.embedded() != null) {
      throw new SetupException(
          "holdfast.embedded.* is set, but the node is not on the class path.",
          "Add the dependency io.holdfast:kv-node, or use holdfast.url instead.");
    }
    if (properties.url().isEmpty()) {
      throw new SetupException(
          "Holdfast has no store.",
          "Set holdfast.url, such as nats://127.0.0.1:4222. To run a node in this process, add"
              + " io.holdfast:kv-node and set holdfast.embedded.data-dir."
              + SetupException.IN_TESTS);
    }
    var options = ClientSettings.of(properties);
    meters.ifUnique(options::meters);
    if (!properties.failFast()) {
      options.connectInBackground();
    }
    return ClientSettings.connect(options.build());
  }
}
