package io.holdfast.spring.internal;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.locks.internal.namespace.Namespace;
import io.holdfast.spring.internal.store.SetupException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * The properties of ShedLock's provider and Spring Integration's lock registry.
 *
 * @param namespace Prefix that keeps the names of ShedLock tasks and LockRegistry keys apart from
 *     those of other applications, usually the application's name. All instances must use the same
 *     one. Required by both; empty for no prefix.
 * @param shedlockTakeoverAfterLease Whether a ShedLock task is unlocked when the lease of its
 *     process expires, instead of at lockAtMostFor. A disconnected process may still be running it.
 */
@ConfigurationProperties("holdfast.integrations")
record IntegrationProperties(@Nullable String namespace, boolean shedlockTakeoverAfterLease) {
  /**
   * Returns the namespace for a library that the application may never use. An invalid one fails
   * now, and a missing one when it is requested.
   */
  Supplier<Namespace> onFirstUse() {
    if (namespace == null) {
      return this::require;
    }
    Namespace checked = require();
    return () -> checked;
  }

  Namespace require() {
    if (namespace == null) {
      // A default would rename the locks, so that old and new instances could overlap.
      throw new SetupException(
          "ShedLock and LockRegistry need the property holdfast.integrations.namespace.",
          "If the application already runs without it, set it empty (holdfast.integrations.namespace=),"
              + " which keeps its lock names. Otherwise set it to ${spring.application.name}, so that"
              + " another application with the same names cannot make this one skip its work.");
    }
    try {
      return new Namespace(namespace);
    } catch (InvalidArgumentException invalid) {
      throw new SetupException(
          "holdfast.integrations.namespace is invalid: " + invalid.getMessage() + ".",
          "Correct it, or set the property that it refers to.");
    }
  }
}
