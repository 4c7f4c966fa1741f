/** Header value formats shared by the client and the server. */
@NullMarked
package io.holdfast.net.protocol.internal;

import org.jspecify.annotations.NullMarked;
