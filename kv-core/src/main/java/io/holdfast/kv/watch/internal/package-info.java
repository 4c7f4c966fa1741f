/** Accounting rules that the read views share with the state machine. Not API. */
@NullMarked
package io.holdfast.kv.watch.internal;

import org.jspecify.annotations.NullMarked;
