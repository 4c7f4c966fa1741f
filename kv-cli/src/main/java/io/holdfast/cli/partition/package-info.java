/** The commands for partitions. */
@NullMarked
package io.holdfast.cli.partition;

import org.jspecify.annotations.NullMarked;
