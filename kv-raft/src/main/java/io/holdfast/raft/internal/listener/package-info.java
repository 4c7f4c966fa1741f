/** What a durable store reports about its storage. */
@NullMarked
package io.holdfast.raft.internal.listener;

import org.jspecify.annotations.NullMarked;
