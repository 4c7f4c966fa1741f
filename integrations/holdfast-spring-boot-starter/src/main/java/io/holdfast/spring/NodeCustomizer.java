package io.holdfast.spring;

import io.holdfast.node.HoldfastNode;

/** A bean that configures the embedded node beyond {@code holdfast.embedded.*}. */
@FunctionalInterface
public interface NodeCustomizer {
  /**
   * Called before the node starts.
   *
   * @param node the builder, with the properties applied
   */
  void customize(HoldfastNode.Builder node);
}
