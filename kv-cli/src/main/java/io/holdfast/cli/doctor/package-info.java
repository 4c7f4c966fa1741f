/** The {@code holdfast doctor} command, which checks a data directory for damage. */
@NullMarked
package io.holdfast.cli.doctor;

import org.jspecify.annotations.NullMarked;
