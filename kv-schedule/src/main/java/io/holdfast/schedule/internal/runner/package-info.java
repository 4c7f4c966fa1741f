/** Runs and controls jobs against the store. */
@NullMarked
package io.holdfast.schedule.internal.runner;

import org.jspecify.annotations.NullMarked;
