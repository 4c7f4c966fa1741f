/** The read-only HTTP server for health checks, status and metrics. */
@NullMarked
package io.holdfast.net.http;

import org.jspecify.annotations.NullMarked;
