/** Applies holds and fences to thread-bound transactions: JDBC and JPA. */
@NullMarked
package io.holdfast.spring.internal.transaction;

import org.jspecify.annotations.NullMarked;
