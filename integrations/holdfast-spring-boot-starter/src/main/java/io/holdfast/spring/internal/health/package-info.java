/** The Actuator health indicator. */
@NullMarked
package io.holdfast.spring.internal.health;

import org.jspecify.annotations.NullMarked;
