/** Texts about commands that the embedded store shares with the server. Not API. */
@NullMarked
package io.holdfast.kv.command.internal;

import org.jspecify.annotations.NullMarked;
