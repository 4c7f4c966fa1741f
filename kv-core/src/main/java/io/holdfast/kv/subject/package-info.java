/** Wildcard matching and mapping of subjects and keys. */
@Internal
@NullMarked
package io.holdfast.kv.subject;

import io.holdfast.kv.Internal;
import org.jspecify.annotations.NullMarked;
