/**
 * The client for Holdfast and NATS servers. Start with {@link io.holdfast.net.remote.RemoteStore}.
 */
@NullMarked
package io.holdfast.net.remote;

import org.jspecify.annotations.NullMarked;
