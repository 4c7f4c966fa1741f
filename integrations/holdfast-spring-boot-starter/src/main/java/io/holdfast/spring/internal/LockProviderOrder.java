package io.holdfast.spring.internal;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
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

  @Override
  public void initialize(ConfigurableListableBeanFactory beans) {
    if (!beans.containsLocalBean(PROVIDER)) {
      return;
    }
    beans.getBean(PROVIDER);
    var needed = new HashSet<String>();
    addWithDependencies(PROVIDER, needed, beans);
    // Spring destroys dependent beans in the order of their registration.
    beans.registerDependentBean(PROVIDER, "holdfastLockDrain");
    for (String name : beans.getBeanNamesForType(Executor.class, false, false)) {
      if (beans.containsSingleton(name) && !needed.contains(name)) {
        beans.registerDependentBean(PROVIDER, name);
      }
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
