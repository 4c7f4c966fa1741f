/** The implementation of {@link io.holdfast.locks.Locks}, and its shutdown. */
@NullMarked
package io.holdfast.locks.internal.client;

import org.jspecify.annotations.NullMarked;
