/** Flow control and tracking of client connections. Not API. */
@NullMarked
package io.holdfast.net.connection.internal;

import org.jspecify.annotations.NullMarked;
