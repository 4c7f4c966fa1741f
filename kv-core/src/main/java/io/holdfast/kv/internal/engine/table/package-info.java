/**
 * Lock-free read views, and cursors that follow a bucket's revisions without a queue per watcher.
 */
@NullMarked
package io.holdfast.kv.internal.engine.table;

import org.jspecify.annotations.NullMarked;
