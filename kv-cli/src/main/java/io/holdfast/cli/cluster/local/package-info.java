/**
 * Runs a trial cluster on this machine. Each node is a separate server process that outlives the
 * command; later commands find it through files in the cluster's directory.
 */
@NullMarked
package io.holdfast.cli.cluster.local;

import org.jspecify.annotations.NullMarked;
