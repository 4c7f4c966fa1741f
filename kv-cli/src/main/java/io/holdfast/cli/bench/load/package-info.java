/** The workloads, their load generators and the results of a round. */
@NullMarked
package io.holdfast.cli.bench.load;

import org.jspecify.annotations.NullMarked;
