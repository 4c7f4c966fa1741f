/** Cluster monitoring, and the extension point of the HTTP server. */
@NullMarked
package io.holdfast.node.internal;

import org.jspecify.annotations.NullMarked;
