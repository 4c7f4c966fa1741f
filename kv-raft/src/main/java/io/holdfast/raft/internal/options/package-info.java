/** The settings of a durable store. */
@NullMarked
package io.holdfast.raft.internal.options;

import org.jspecify.annotations.NullMarked;
