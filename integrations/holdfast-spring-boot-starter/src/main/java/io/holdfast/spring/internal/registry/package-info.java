/** Spring Integration's lock registry. */
@NullMarked
package io.holdfast.spring.internal.registry;

import org.jspecify.annotations.NullMarked;
