/** Wildcard matching and mapping of subjects and keys. */
@NullMarked
package io.holdfast.kv.subject;

import org.jspecify.annotations.NullMarked;
