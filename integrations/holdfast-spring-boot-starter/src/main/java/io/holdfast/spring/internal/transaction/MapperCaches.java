package io.holdfast.spring.internal.transaction;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** MyBatis would answer a query under a lock with the result that the caller got before it. */
public final class MapperCaches {
  private MapperCaches() {}

  /** Clears the local caches of this thread's MyBatis sessions. Queued statements are kept. */
  public static void clear() {
    for (Object resource : TransactionSynchronizationManager.getResourceMap().values()) {
      if (resource.getClass().getName().equals("org.mybatis.spring.SqlSessionHolder")) {
        call(Objects.requireNonNull(call(resource, "getSqlSession")), "clearCache");
      }
    }
  }

  private static @Nullable Object call(Object target, String method) {
    return ReflectionUtils.invokeMethod(ClassUtils.getMethod(target.getClass(), method), target);
  }
}
