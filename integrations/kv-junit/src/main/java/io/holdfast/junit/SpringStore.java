package io.holdfast.junit;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.internal.time.SharedScheduler;
import io.holdfast.locks.Locks;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/**
 * Gives the Spring context of a {@link HoldfastTest} its store and clock. They live as long as the
 * context, which Spring caches across tests. Only Spring tests load this class.
 */
final class SpringStore implements ContextCustomizerFactory {
  private static final String APPLICATION = "holdfastTestApplication";

  /** The bean that owns the store. */
  record Application(TestWorld world, HoldfastProcess process) implements AutoCloseable {
    static Application start() {
      var world = new TestWorld();
      return new Application(world, world.start("application", Locks.BUCKET));
    }

    @Override
    public void close() {
      world.close();
    }
  }

  @Override
  public @Nullable ContextCustomizer createContextCustomizer(
      Class<?> tests, List<ContextConfigurationAttributes> attributes) {
    return sharesStore(tests) ? new Beans() : null;
  }

  /** Returns one test's resources on the store of its context, or null if it shares none. */
  static @Nullable TestStore join(ExtensionContext test) {
    if (!sharesStore(test.getRequiredTestClass())) {
      return null;
    }
    ApplicationContext context = SpringExtension.getApplicationContext(test);
    var application = context.getBean(APPLICATION, Application.class);
    String locks = context.getEnvironment().getProperty("holdfast.locks.bucket", Locks.BUCKET);
    return TestStore.beside(application.world, application.process, locks);
  }

  private static boolean sharesStore(Class<?> tests) {
    return TestContextAnnotationUtils.hasAnnotation(tests, HoldfastTest.class)
        && !bringsServer(tests);
  }

  /** Such a class needs the server's URL before its context starts, to connect the beans to it. */
  private static boolean bringsServer(Class<?> tests) {
    return AnnotationSupport.findAnnotatedMethods(
                tests, BeforeAll.class, HierarchyTraversalMode.TOP_DOWN)
            .stream()
            .flatMap(method -> Stream.of(method.getParameterTypes()))
            .anyMatch(type -> type == HoldfastServer.class || type == HoldfastCluster.class)
        || (TestContextAnnotationUtils.searchEnclosingClass(tests)
            && bringsServer(tests.getEnclosingClass()));
  }

  /** A record, because Spring caches contexts by the equality of their customizers. */
  private record Beans() implements ContextCustomizer {
    @Override
    public void customizeContext(
        ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      // A child context uses its parent's.
      if (context.getParent() != null && context.getParent().containsBean(APPLICATION)) {
        return;
      }
      var beans = (BeanDefinitionRegistry) context.getBeanFactory();
      var application = new RootBeanDefinition(Application.class, Application::start);
      application.setDestroyMethodName("close");
      beans.registerBeanDefinition(APPLICATION, application);
      Supplier<HoldfastProcess> process =
          () -> context.getBean(APPLICATION, Application.class).process;
      beans.registerBeanDefinition(
          "holdfastTestStore", part(KeyValueStore.class, () -> process.get().store()));
      beans.registerBeanDefinition(
          "holdfastTestScheduler",
          part(SharedScheduler.class, () -> new SharedScheduler(process.get())));
    }

    private static <T> RootBeanDefinition part(Class<T> type, Supplier<T> source) {
      var definition = new RootBeanDefinition(type, source);
      definition.setPrimary(true);
      definition.setDependsOn(APPLICATION);
      return definition;
    }
  }
}
