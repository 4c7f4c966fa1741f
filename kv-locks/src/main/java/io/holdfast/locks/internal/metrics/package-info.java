/** The events of locks and leases, and the meters that count them. */
@NullMarked
package io.holdfast.locks.internal.metrics;

import org.jspecify.annotations.NullMarked;
