/** Job definitions, schedules, stored state and planning. Performs no I/O. */
@NullMarked
package io.holdfast.schedule.internal.model;

import org.jspecify.annotations.NullMarked;
