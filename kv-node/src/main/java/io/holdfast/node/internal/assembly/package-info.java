/** Builds a node from its settings, and serves its status pages. */
@NullMarked
package io.holdfast.node.internal.assembly;

import org.jspecify.annotations.NullMarked;
