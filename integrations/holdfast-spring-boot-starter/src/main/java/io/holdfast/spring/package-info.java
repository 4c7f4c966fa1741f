/** The annotations and events of the Spring Boot starter; see {@code docs/guide/spring.md}. */
@NullMarked
package io.holdfast.spring;

import org.jspecify.annotations.NullMarked;
