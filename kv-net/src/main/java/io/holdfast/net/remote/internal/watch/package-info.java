/** Watches and listings built on server consumers. */
@NullMarked
package io.holdfast.net.remote.internal.watch;

import org.jspecify.annotations.NullMarked;
