/** Reads and writes the file formats of the {@code holdfast config} commands. */
@NullMarked
package io.holdfast.cli.settings.format;

import org.jspecify.annotations.NullMarked;
