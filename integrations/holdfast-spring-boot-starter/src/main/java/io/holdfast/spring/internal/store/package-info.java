/** The {@code holdfast.*} properties, and the remote or embedded store that they describe. */
@NullMarked
package io.holdfast.spring.internal.store;

import org.jspecify.annotations.NullMarked;
