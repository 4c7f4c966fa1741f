/** An embeddable node that combines the store, Raft replication and the NATS server. */
@NullMarked
package io.holdfast.node;

import org.jspecify.annotations.NullMarked;
