/** Partitions, implemented on a group, an election and a mutex for each partition. */
@NullMarked
package io.holdfast.election.internal.partition;

import org.jspecify.annotations.NullMarked;
