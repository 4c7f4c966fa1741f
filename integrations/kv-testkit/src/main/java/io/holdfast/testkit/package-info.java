/** Helpers for tests of code that uses a store. */
@NullMarked
package io.holdfast.testkit;

import org.jspecify.annotations.NullMarked;
