/**
 * Parses and validates the configuration file of {@code holdfast server}. The entry point is {@link
 * io.holdfast.cli.config.ServerConfig}.
 */
@NullMarked
package io.holdfast.cli.config;

import org.jspecify.annotations.NullMarked;
