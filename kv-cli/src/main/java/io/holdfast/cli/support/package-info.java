/** Options, converters, exit codes and output formats that the commands share. */
@NullMarked
package io.holdfast.cli.support;

import org.jspecify.annotations.NullMarked;
