/** Opens, monitors and verifies a node's files. */
@NullMarked
package io.holdfast.raft.internal.disk;

import org.jspecify.annotations.NullMarked;
