/** Parses and validates a consumer's configuration. */
@NullMarked
package io.holdfast.net.server.internal.jetstream.consumer.config;

import org.jspecify.annotations.NullMarked;
