package io.holdfast.config.internal.view;

import io.holdfast.config.ConfigView;

/**
 * Receives a view's events for metrics. Methods must be thread-safe, return quickly and not throw.
 */
interface ConfigListener {
  /** Ignores all events. */
  ConfigListener NONE = new ConfigListener() {};

  /** Called when the view opens. The listener may query it until it closes. */
  default void opened(ConfigView view) {}

  /** Called when a value changes. */
  default void changed() {}

  /** Called when an invalid value is rejected. */
  default void rejected() {}

  /** Called when the view closes. */
  default void closed() {}
}
