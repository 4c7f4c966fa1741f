/**
 * Lock-free read views, and cursors that follow a bucket's revisions without a queue per watcher.
 */
@NullMarked
package io.holdfast.kv.watch;

import org.jspecify.annotations.NullMarked;
