package io.holdfast.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.config.ConfigValue;
import io.holdfast.election.Election;
import io.holdfast.locks.Hold;
import io.holdfast.locks.Locks;
import io.holdfast.locks.Mutex;
import io.holdfast.locks.MutexHandle;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An implementation that knows only the deprecated names must also serve the new ones. */
class DeprecatedNamesTest {
  @Test
  void shouldDelegateEachNewMethodToItsDeprecatedName() throws ReflectiveOperationException {
    assertDelegates(Mutex.class, "withValue", "showing");
    assertDelegates(MutexHandle.class, "updateValue", "show");
    assertDelegates(MutexHandle.class, "updateValueAsync", "showAsync");
    assertDelegates(Hold.class, "limitTimeout", "clamp");
    assertDelegates(Hold.class, "ensureHeldFor", "ensure");
    assertDelegates(Hold.class, "ensureHeldForAsync", "ensureAsync");
    assertDelegates(Locks.class, "waitChain", "why");
    assertDelegates(Locks.class, "waitChainAsync", "whyAsync");
    assertDelegates(Locks.class, "storeFailure", "silence");
    assertDelegates(Election.class, "startCandidacy", "stand");
    assertDelegates(ConfigValue.class, "subscribe", "use");
  }

  private static void assertDelegates(Class<?> type, String name, String deprecatedName)
      throws ReflectiveOperationException {
    List<String> calls = new ArrayList<>();
    InvocationHandler oldImplementation =
        (proxy, method, arguments) -> {
          if (method.getName().equals(name)) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
          }
          calls.add(method.getName());
          return null;
        };
    Object instance =
        Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, oldImplementation);
    Method method =
        Arrays.stream(type.getMethods())
            .filter(candidate -> candidate.getName().equals(name))
            .findAny()
            .orElseThrow();

    method.invoke(instance, new Object[method.getParameterCount()]);

    assertEquals(List.of(deprecatedName), calls);
  }
}
