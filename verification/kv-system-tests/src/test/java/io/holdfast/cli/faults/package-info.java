/** Runs real clusters and clients under faults, and checks their guarantees. */
@NullMarked
package io.holdfast.cli.faults;

import org.jspecify.annotations.NullMarked;
