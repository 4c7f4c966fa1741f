/** Authorization of extension requests. Not part of the API. */
@NullMarked
package io.holdfast.net.access.internal;

import org.jspecify.annotations.NullMarked;
