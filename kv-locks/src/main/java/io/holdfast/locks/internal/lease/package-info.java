/** Application leases and group membership. */
@NullMarked
package io.holdfast.locks.internal.lease;

import org.jspecify.annotations.NullMarked;
