package io.holdfast.spring.internal.method;

import java.lang.reflect.Method;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.StringUtils;

/** Finds the {@link Scheduled} annotations that will call a method in this context. */
record ActiveSchedules(ConfigurableListableBeanFactory beans) {
  /** The name of this bean differs between Spring 6 and 7. */
  boolean isEnabled() {
    return beans.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class).length > 0;
  }

  boolean hasAny(Method method) {
    return !of(method).isEmpty();
  }

  boolean hasCron(Method method) {
    return of(method).stream().anyMatch(each -> StringUtils.hasLength(cronOf(each)));
  }

  private List<Scheduled> of(Method method) {
    return AnnotatedElementUtils.getMergedRepeatableAnnotations(
            method, Scheduled.class, Schedules.class)
        .stream()
        .filter(each -> isEnabled() && canFire(cronOf(each)))
        .toList();
  }

  private @Nullable String cronOf(Scheduled schedule) {
    return new EmbeddedValueResolver(beans).resolveStringValue(schedule.cron());
  }

  /** The expression is empty for a fixed rate or delay. */
  private static boolean canFire(@Nullable String cron) {
    return (cron != null && CronExpression.isValidExpression(cron))
        ? CronExpression.parse(cron).next(ZonedDateTime.now(ZoneOffset.UTC)) != null
        : !Scheduled.CRON_DISABLED.equals(cron);
  }
}
