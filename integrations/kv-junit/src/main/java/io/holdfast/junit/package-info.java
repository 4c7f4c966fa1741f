/** A JUnit 5 extension that injects a store, locks, a server or a cluster into tests. */
@NullMarked
package io.holdfast.junit;

import org.jspecify.annotations.NullMarked;
