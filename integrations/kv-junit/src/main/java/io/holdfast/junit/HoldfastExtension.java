package io.holdfast.junit;

import io.holdfast.junit.internal.RunningThreads;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Implements {@link HoldfastTest}. Resources are stored in the JUnit context of the test or class
 * that requested them. Stateless.
 */
final class HoldfastExtension
    implements ParameterResolver, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  private static final Namespace NAMESPACE = Namespace.create(HoldfastExtension.class);
  private static final String SPRING_EXTENSION =
      "org.springframework.test.context.junit.jupiter.SpringExtension";

  /** Scopes constructor parameters to the test method, unless tests share an instance. */
  @Override
  public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
    return ExtensionContextScope.TEST_METHOD;
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    return type == HoldfastCluster.class || TestStore.has(type);
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    var kept = context.getStore(NAMESPACE);
    boolean cluster = type == HoldfastCluster.class;
    if (kept.get(cluster ? TestStore.class : HoldfastCluster.class) != null) {
      throw new ParameterResolutionException(
          "HoldfastCluster cannot be combined with the in-memory parameters: use the"
              + " cluster's store() and url()");
    }
    // The methods that compute an absent value differ between JUnit 5 and 6.
    Class<?> key = cluster ? HoldfastCluster.class : TestStore.class;
    Object value = kept.get(key);
    if (value == null) {
      value = cluster ? HoldfastCluster.start() : newStore(context);
      kept.put(key, value);
    }
    return value instanceof TestStore store ? store.part(type) : value;
  }

  private static TestStore newStore(ExtensionContext context) {
    TestStore ofBeans = isSpringTest(context) ? SpringStore.join(context) : null;
    return ofBeans == null ? TestStore.start() : ofBeans;
  }

  /** Compares names, because Spring may not be on the class path. */
  private static boolean isSpringTest(ExtensionContext context) {
    return context.getTestClass().stream()
            .flatMap(tests ->
                AnnotationSupport.findRepeatableAnnotations(tests, ExtendWith.class).stream())
            .flatMap(extensions -> Stream.of(extensions.value()))
            .anyMatch(extension -> extension.getName().equals(SPRING_EXTENSION))
        || context.getParent().filter(HoldfastExtension::isSpringTest).isPresent();
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    if (!LeakCheck.THREADS.isAllowed(settings(context))) {
      context.getStore(NAMESPACE).put(RunningThreads.class, RunningThreads.now());
    }
  }

  /** Checks for leaks and closes the test's own resources. Shared resources stay open. */
  @Override
  public void afterEach(ExtensionContext context) throws InterruptedException {
    // A failed test may have skipped its cleanup, and its own failure matters more.
    boolean passed = context.getExecutionException().isEmpty();
    HoldfastTest settings = settings(context);
    var kept = context.getStore(NAMESPACE);
    var threads = kept.remove(RunningThreads.class, RunningThreads.class);
    boolean hasCluster = kept.get(HoldfastCluster.class) != null;
    try (var cluster = kept.remove(HoldfastCluster.class, HoldfastCluster.class);
        var store = kept.remove(TestStore.class, TestStore.class)) {
      if (passed && cluster != null) {
        LeakCheck.LOCKS.check(settings, cluster::heldLocks);
        LeakCheck.WATCHES.check(settings, cluster::openWatches);
      }
      if (passed && store != null && !store.isShared()) {
        LeakCheck.LOCKS.check(settings, store::heldLocks);
        store.closeLocks();
        LeakCheck.WATCHES.check(settings, store::openWatches);
      }
    }
    // Cluster nodes leave shared threads running for later clusters.
    if (passed && threads != null && !hasCluster && !runsBesideOthers(context)) {
      LeakCheck.THREADS.check(settings, threads::since);
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    var kept = context.getStore(NAMESPACE);
    var cluster = kept.remove(HoldfastCluster.class, HoldfastCluster.class);
    if (cluster != null) {
      cluster.close();
    }
    var store = kept.remove(TestStore.class, TestStore.class);
    if (store != null) {
      store.close();
    }
  }

  private static boolean runsBesideOthers(ExtensionContext context) {
    return context
        .getConfigurationParameter("junit.jupiter.execution.parallel.enabled")
        .map(Boolean::parseBoolean)
        .orElse(false);
  }

  /**
   * Finds the nearest annotation through JUnit's contexts, since a nested class may be inherited.
   */
  private static HoldfastTest settings(ExtensionContext context) {
    return context
        .getTestClass()
        .flatMap(tests -> AnnotationSupport.findAnnotation(tests, HoldfastTest.class))
        .or(() -> context.getParent().map(HoldfastExtension::settings))
        .orElseThrow(
            () -> new IllegalStateException("no @HoldfastTest annotation found for " + context));
  }
}
