/** Formats and matches text. Uses nothing else of Holdfast, so that the API can use it. */
@NullMarked
package io.holdfast.kv.internal.text;

import org.jspecify.annotations.NullMarked;
