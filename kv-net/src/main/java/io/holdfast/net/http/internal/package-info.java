/** Request details for HTTP handlers. */
@NullMarked
package io.holdfast.net.http.internal;

import org.jspecify.annotations.NullMarked;
