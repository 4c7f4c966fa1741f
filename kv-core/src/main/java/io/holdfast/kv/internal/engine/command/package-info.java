/** Log commands, their outcomes and their binary encoding. */
@NullMarked
package io.holdfast.kv.internal.engine.command;

import org.jspecify.annotations.NullMarked;
