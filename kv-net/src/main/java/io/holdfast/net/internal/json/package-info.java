/** Reading and writing of JSON message bodies. */
@NullMarked
package io.holdfast.net.internal.json;

import org.jspecify.annotations.NullMarked;
