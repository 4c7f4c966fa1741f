package io.holdfast.kv.internal.time;

import io.holdfast.kv.time.Scheduler;

/**
 * The bean through which a test gives its scheduler to the Spring starter. The scheduler itself is
 * no bean, because an {@code Executor} bean would turn off Spring Boot's task executor.
 */
public record SharedScheduler(Scheduler scheduler) {}
