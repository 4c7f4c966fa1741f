/**
 * The rows of {@code requirements.md}, held by raw frames against a listening server. {@link
 * io.holdfast.net.conformance.WireClient} is the client to write them with.
 */
@NullMarked
package io.holdfast.net.conformance;

import org.jspecify.annotations.NullMarked;
