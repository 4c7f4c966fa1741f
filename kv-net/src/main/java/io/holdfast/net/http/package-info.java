/** The read-only HTTP server for health checks, status and metrics. */
@Internal
@NullMarked
package io.holdfast.net.http;

import io.holdfast.kv.Internal;
import org.jspecify.annotations.NullMarked;
