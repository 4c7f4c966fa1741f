/** Applies holds and fences to Reactor and its transactions. Loaded only if Reactor is present. */
@NullMarked
package io.holdfast.spring.internal.reactive;

import org.jspecify.annotations.NullMarked;
