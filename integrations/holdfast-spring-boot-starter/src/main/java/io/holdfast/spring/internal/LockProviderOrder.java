package io.holdfast.spring.internal;

import io.holdfast.kv.internal.logging.Log;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;

/**
 * Creates the starter's ShedLock provider before the application's beans, so that it is closed
 * after them. The executors that a servlet filter needs exist already. They end before the
 * provider, but still after the {@link LockDrain}, because ending one can interrupt or reject
 * locked work.
 */
final class LockProviderOrder implements BeanFactoryInitializer<ConfigurableListableBeanFactory> {
  private static final Log log = Log.of(LockProviderOrder.class);
  private static final String PROVIDER = "holdfastLockProvider";

  /** The package of the configurations that {@code EnableSchedulerLock} imports. */
  private static final String SHEDLOCK = "net.javacrumbs.shedlock.spring.";

  /** An application may give its own provider the same name. */
  private static final String CONFIGURATION =
      IntegrationsConfiguration.class.getName() + "$ShedLock";

  @Override
  public void initialize(ConfigurableListableBeanFactory beans) {
    if (!beans.containsBeanDefinition(PROVIDER)
        || !CONFIGURATION.equals(beans.getBeanDefinition(PROVIDER).getFactoryBeanName())) {
      return;
    }
    if (Stream.of(beans.getBeanDefinitionNames()).anyMatch(name -> name.startsWith(SHEDLOCK))) {
      var _ = beans.getBean(IntegrationProperties.class).require();
    }
    try {
      beans.getBean(PROVIDER);
    } catch (BeanCreationException e) {
      if (beans.getBeanDefinition(PROVIDER).isLazyInit()) {
        return; // It fails again if the application uses it.
      }
      throw e;
    }
    var needed = new HashSet<String>();
    addWithDependencies(PROVIDER, needed, beans);
    // An executor without a destroy method is ended by a bean that injects it.
    var executorsAndUsers = new HashSet<String>();
    for (String executor : beans.getBeanNamesForType(Executor.class, false, false)) {
      executorsAndUsers.add(executor);
      executorsAndUsers.addAll(List.of(beans.getDependentBeans(executor)));
    }
    // Younger beans still end before an executor, because they may have to stop their tasks.
    var youngestFirst = new ArrayDeque<String>();
    disposableBeans(beans).stream()
        .filter(name -> !needed.contains(name))
        .dropWhile(name -> !executorsAndUsers.contains(name))
        .forEach(youngestFirst::push);
    youngestFirst.push("holdfastLockDrain");
    // Spring destroys dependent beans in the order of their registration. These are registered at
    // shutdown, so that they follow the beans that inject the provider lazily.
    if (beans instanceof DefaultSingletonBeanRegistry registry) {
      registry.registerDisposableBean(
          LockProviderOrder.class.getName(),
          () -> youngestFirst.forEach(name -> beans.registerDependentBean(PROVIDER, name)));
    }
  }

  /**
   * Returns the beans in the reverse of their destruction order, for which Spring has no API. The
   * order of the singletons differs, and would close a bean that another still uses.
   */
  private static List<String> disposableBeans(ConfigurableListableBeanFactory beans) {
    try {
      var disposable =
          (Map<?, ?>)
              Objects.requireNonNull(
                  new DirectFieldAccessor(beans).getPropertyValue("disposableBeans"));
      synchronized (disposable) {
        return disposable.keySet().stream().map(String::valueOf).toList();
      }
    } catch (RuntimeException e) {
      log.warn(
          "Cannot read Spring's shutdown order, so a ShedLock task on an executor that a servlet"
              + " filter needs can lose its lock at shutdown. Inject that executor with @Lazy",
          e);
      return List.of();
    }
  }

  private static void addWithDependencies(
      String name, Set<String> found, ConfigurableListableBeanFactory beans) {
    if (found.add(name)) {
      for (String dependency : beans.getDependenciesForBean(name)) {
        addWithDependencies(dependency, found, beans);
      }
    }
  }
}
