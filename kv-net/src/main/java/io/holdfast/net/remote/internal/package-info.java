/**
 * Implements the remote store and the cluster client from connections, requests, buckets and
 * watches.
 */
@NullMarked
package io.holdfast.net.remote.internal;

import org.jspecify.annotations.NullMarked;
