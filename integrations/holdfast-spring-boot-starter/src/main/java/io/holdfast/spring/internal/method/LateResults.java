package io.holdfast.spring.internal.method;

import io.holdfast.spring.internal.hold.Libraries;
import io.holdfast.spring.internal.store.SetupException;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.stream.BaseStream;
import java.util.stream.Stream;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;

/** Refuses a locked method whose result does its work after the lock is released. */
final class LateResults {
  private static final String ENTITY = "org.springframework.http.ResponseEntity";

  /** Spring MVC runs or awaits these after the method has returned. */
  private static final Set<String> WEB =
      Set.of(
          "org.springframework.web.context.request.async.DeferredResult",
          "org.springframework.web.context.request.async.WebAsyncTask",
          "org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitter",
          "org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody");

  private LateResults() {}

  static void check(Method method) {
    Class<?> result = method.getReturnType();
    if (KotlinDetector.isSuspendingFunction(method) || (!isAwaited(result) && isReactive(result))) {
      throw new SetupException(
          "@DistributedLock cannot protect the reactive or suspending method " + method + ".",
          "Return a Mono or a CompletableFuture. In Kotlin, use mono { ... } without suspend.");
    }
    boolean late;
    if (result.getName().equals(ENTITY)) {
      Class<?> body = ResolvableType.forMethodReturnType(method).getGeneric(0).toClass();
      late = isReactive(body) || isLazy(body);
    } else {
      // With @Async, the method's own thread does the work before it returns the future.
      boolean done = Future.class.isAssignableFrom(result) && LockDeclaration.hasOwnThread(method);
      late = !isAwaited(result) && !done && isLazy(result);
    }
    if (late) {
      throw new SetupException(
          "@DistributedLock cannot protect %s, whose result can do its work after the lock is released."
              .formatted(method),
          "Return a finished value such as a List, or a CompletableFuture or Mono as the outermost type.");
    }
  }

  private static boolean isAwaited(Class<?> type) {
    return CompletionStage.class.isAssignableFrom(type) || Libraries.isMono(type);
  }

  /** Spring's registry lacks Job, and knows Flow and Deferred only with their Reactor bridge. */
  private static boolean isReactive(Class<?> type) {
    return type.getName().startsWith("kotlinx.coroutines.")
        || ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null;
  }

  private static boolean isLazy(Class<?> type) {
    return Future.class.isAssignableFrom(type)
        || BaseStream.class.isAssignableFrom(type)
        || type == Callable.class
        || Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
            .anyMatch(each -> WEB.contains(each.getName()));
  }
}
