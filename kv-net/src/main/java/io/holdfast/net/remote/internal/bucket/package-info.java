/** Bucket reads and writes for Holdfast and standard NATS servers. */
@NullMarked
package io.holdfast.net.remote.internal.bucket;

import org.jspecify.annotations.NullMarked;
