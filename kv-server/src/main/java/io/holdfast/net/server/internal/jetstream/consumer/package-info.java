/** Push and pull consumers and their checkpoints. */
@NullMarked
package io.holdfast.net.server.internal.jetstream.consumer;

import org.jspecify.annotations.NullMarked;
