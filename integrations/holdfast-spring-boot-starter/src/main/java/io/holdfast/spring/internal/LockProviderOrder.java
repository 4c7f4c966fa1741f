package io.holdfast.spring.internal;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Creates the starter's ShedLock provider before the application's beans, so that it is closed
 * after them. The executors that a servlet filter needs exist already. They end before the
 * provider, but still after the {@link LockDrain}, because ending one can interrupt or reject
 * locked work.
 */
final class LockProviderOrder implements BeanFactoryInitializer<ConfigurableListableBeanFactory> {
  private static final String PROVIDER = "holdfastLockProvider";

  /** An application may give its own provider the same name. */
  private static final String CONFIGURATION =
      IntegrationsConfiguration.class.getName() + "$ShedLock";

  @Override
  public void initialize(ConfigurableListableBeanFactory beans) {
    if (!beans.containsBeanDefinition(PROVIDER)
        || !CONFIGURATION.equals(beans.getBeanDefinition(PROVIDER).getFactoryBeanName())) {
      return;
    }
    beans.getBean(PROVIDER);
    var needed = new HashSet<String>();
    addWithDependencies(PROVIDER, needed, beans);
    // Spring destroys dependent beans in the order of their registration.
    beans.registerDependentBean(PROVIDER, "holdfastLockDrain");
    var executors = List.of(beans.getBeanNamesForType(Executor.class, false, false));
    // Younger beans still end before an executor, because they may have to stop their tasks.
    var youngestFirst = new ArrayDeque<String>();
    Stream.of(beans.getSingletonNames())
        .filter(name -> !needed.contains(name))
        .dropWhile(name -> !executors.contains(name))
        .forEach(youngestFirst::push);
    youngestFirst.forEach(name -> beans.registerDependentBean(PROVIDER, name));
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
