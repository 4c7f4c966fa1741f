/** The NATS nkeys format, and signing with a seed. */
@NullMarked
package io.holdfast.net.internal.nkey;

import org.jspecify.annotations.NullMarked;
