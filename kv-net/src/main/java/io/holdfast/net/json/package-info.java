/** Reading and writing of JSON message bodies. */
@Internal
@NullMarked
package io.holdfast.net.json;

import io.holdfast.kv.Internal;
import org.jspecify.annotations.NullMarked;
