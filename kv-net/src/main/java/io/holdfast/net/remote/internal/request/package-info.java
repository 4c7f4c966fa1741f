/** Requests with timeouts, retries, a circuit breaker and error translation. */
@NullMarked
package io.holdfast.net.remote.internal.request;

import org.jspecify.annotations.NullMarked;
