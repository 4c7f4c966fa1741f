package io.holdfast.spring.internal;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.locks.LocksOptions;
import io.holdfast.locks.internal.namespace.Namespace;
import io.holdfast.spring.internal.store.SetupException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.core.env.Environment;

/**
 * The properties of ShedLock's provider and Spring Integration's lock registry.
 *
 * @param namespace Prefix that keeps the names of ShedLock tasks and LockRegistry keys apart from
 *     those of other applications, usually the application's name. All instances must use the same
 *     one. If it is not set, the names are shared and a collision is logged.
 */
@ConfigurationProperties("holdfast.integrations")
record IntegrationProperties(@Nullable String namespace) {
  Namespace names() {
    try {
      return namespace == null ? Namespace.NONE : new Namespace(namespace);
    } catch (InvalidArgumentException invalid) {
      throw new SetupException(
          "holdfast.integrations.namespace is invalid: " + invalid.getMessage() + ".",
          "Correct it, or set the property that it refers to.");
    }
  }

  /** Lets applications that never chose a namespace notice that they share a name. */
  LocksOptions detectingCollisions(LocksOptions options, Environment environment) {
    return namespace == null
        ? options.application(environment.getProperty("spring.application.name", ""))
        : options;
  }
}
