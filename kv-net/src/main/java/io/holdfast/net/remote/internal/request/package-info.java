/**
 * Requests with timeouts, retries, a circuit breaker and error translation.
 *
 * <p>A write is sent to a Holdfast server again only after an error or on another connection. Three
 * rules keep a request from being applied long after its call has failed: it is sent on a new
 * connection only while the call is running; a connection that was replaced or stays silent is
 * reset, which discards unsent data; and a server discards the requests that arrived during a pause
 * of 5 s or more.
 */
@NullMarked
package io.holdfast.net.remote.internal.request;

import org.jspecify.annotations.NullMarked;
