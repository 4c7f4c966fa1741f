/**
 * The annotations and events of the Spring Boot starter. Start with {@link
 * io.holdfast.spring.DistributedLock}; see also {@code docs/guide/spring.md}.
 */
@NullMarked
package io.holdfast.spring;

import org.jspecify.annotations.NullMarked;
