/** Runs jobs and the tasks of partitions in an application context. */
@NullMarked
package io.holdfast.spring.internal.task;

import org.jspecify.annotations.NullMarked;
