/** The scheduler, log and faults behind a test's store. */
@NullMarked
package io.holdfast.junit.internal;

import org.jspecify.annotations.NullMarked;
