/** TLS file handling shared by client and peer connections. */
@NullMarked
package io.holdfast.kv.internal.tls;

import org.jspecify.annotations.NullMarked;
