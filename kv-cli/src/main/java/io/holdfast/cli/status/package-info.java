/** The {@code status} command. */
@NullMarked
package io.holdfast.cli.status;

import org.jspecify.annotations.NullMarked;
