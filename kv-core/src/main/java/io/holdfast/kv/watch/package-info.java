/**
 * Lock-free read views, and cursors that follow a bucket's revisions without a queue per watcher.
 */
@Internal
@NullMarked
package io.holdfast.kv.watch;

import io.holdfast.kv.Internal;
import org.jspecify.annotations.NullMarked;
