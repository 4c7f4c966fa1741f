/** The {@code holdfast config} commands, which read and change live configuration. */
@NullMarked
package io.holdfast.cli.settings;

import org.jspecify.annotations.NullMarked;
