/** Push and pull consumers and their checkpoints. */
@NullMarked
package io.holdfast.net.jetstream.internal.consumer;

import org.jspecify.annotations.NullMarked;
