/**
 * Scheduled jobs that run on one process of a fleet. An elected leader records each run in the
 * store before starting it. Start with {@link io.holdfast.schedule.Jobs}.
 */
@NullMarked
package io.holdfast.schedule;

import org.jspecify.annotations.NullMarked;
