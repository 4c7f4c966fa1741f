/** Cluster administration: status, membership changes and leadership transfer. */
@NullMarked
package io.holdfast.kv.cluster;

import org.jspecify.annotations.NullMarked;
