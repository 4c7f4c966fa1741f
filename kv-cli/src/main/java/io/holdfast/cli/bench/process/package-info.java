/** Delays the traffic between local servers. */
@NullMarked
package io.holdfast.cli.bench.process;

import org.jspecify.annotations.NullMarked;
