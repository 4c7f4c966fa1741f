/** What the JDBC fence shares with the fences of other database APIs. */
@NullMarked
package io.holdfast.locks.internal.fence;

import org.jspecify.annotations.NullMarked;
