/** TLS file handling shared by client and peer connections. */
@Internal
@NullMarked
package io.holdfast.kv.tls;

import io.holdfast.kv.Internal;
import org.jspecify.annotations.NullMarked;
