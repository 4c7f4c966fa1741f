/**
 * Adapters for etcd, ZooKeeper, Redis and NATS. They are compiled only in the {@code peers}
 * profile, for {@code holdfast bench --peers}.
 */
@NullMarked
package io.holdfast.bench.peers;

import org.jspecify.annotations.NullMarked;
