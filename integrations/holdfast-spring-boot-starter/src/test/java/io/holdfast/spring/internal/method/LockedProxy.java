package io.holdfast.spring.internal.method;

import io.holdfast.locks.Locks;
import io.holdfast.spring.internal.store.HoldfastProperties;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.StandardEnvironment;

/** Applies {@code @DistributedLock} to an object, without the cost of starting an application. */
public final class LockedProxy {
  private static final HoldfastProperties DEFAULTS =
      Binder.get(new StandardEnvironment()).bindOrCreate("unset", HoldfastProperties.class);

  private LockedProxy() {}

  @SuppressWarnings("unchecked") // The proxy is a subclass.
  public static <T> T of(T target, Locks locks) {
    var beans = new DefaultListableBeanFactory();
    beans.registerSingleton("locks", locks);
    beans.registerSingleton("properties", DEFAULTS);
    var proxies = new ProxyFactory(target);
    proxies.addAdvice(new LockInterceptor(beans, new ActiveHolds()));
    return (T) proxies.getProxy();
  }
}
