/** The NATS protocol server, the HTTP endpoints and the remote store client. */
@NullMarked
package io.holdfast.net;

import org.jspecify.annotations.NullMarked;
