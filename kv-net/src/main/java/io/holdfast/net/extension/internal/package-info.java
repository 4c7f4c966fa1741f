/** Codecs of the wire extension. Not API. */
@NullMarked
package io.holdfast.net.extension.internal;

import org.jspecify.annotations.NullMarked;
