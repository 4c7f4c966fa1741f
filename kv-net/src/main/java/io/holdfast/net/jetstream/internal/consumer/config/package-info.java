/** Parses and validates a consumer's configuration. */
@NullMarked
package io.holdfast.net.jetstream.internal.consumer.config;

import org.jspecify.annotations.NullMarked;
