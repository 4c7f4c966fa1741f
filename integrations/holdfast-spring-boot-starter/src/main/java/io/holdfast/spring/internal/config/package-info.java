/** Imports buckets into the Spring environment and keeps them current. */
@NullMarked
package io.holdfast.spring.internal.config;

import org.jspecify.annotations.NullMarked;
