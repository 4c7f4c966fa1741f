/** Read-write locks and semaphores. */
@NullMarked
package io.holdfast.locks.internal.shared;

import org.jspecify.annotations.NullMarked;
