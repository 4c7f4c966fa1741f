/** Spring Boot auto-configuration. */
@NullMarked
package io.holdfast.spring.internal;

import org.jspecify.annotations.NullMarked;
