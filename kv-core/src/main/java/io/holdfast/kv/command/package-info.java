/** Log commands, their outcomes and their binary encoding. */
@Internal
@NullMarked
package io.holdfast.kv.command;

import io.holdfast.kv.Internal;
import org.jspecify.annotations.NullMarked;
