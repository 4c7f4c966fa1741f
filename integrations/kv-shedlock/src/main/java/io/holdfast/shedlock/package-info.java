/**
 * A ShedLock provider. Each task holds a mutex, which is released if its process dies. A separate
 * key with a TTL enforces {@code lockAtLeastFor}.
 */
@NullMarked
package io.holdfast.shedlock;

import org.jspecify.annotations.NullMarked;
