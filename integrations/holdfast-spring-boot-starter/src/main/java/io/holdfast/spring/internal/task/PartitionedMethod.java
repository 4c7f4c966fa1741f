package io.holdfast.spring.internal.task;

import io.holdfast.election.PartitionSet;
import io.holdfast.election.PartitionWorker;
import io.holdfast.election.Partitions;
import io.holdfast.locks.Hold;
import io.holdfast.spring.Partitioned;
import io.holdfast.spring.internal.hold.Call;
import io.holdfast.spring.internal.hold.CurrentCall;
import io.holdfast.spring.internal.hold.Grant;
import io.holdfast.spring.internal.method.LockDeclaration;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.convert.ConversionService;
import org.springframework.expression.spel.support.StandardEvaluationContext;
import org.springframework.util.Assert;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

/** A checked {@link Partitioned} method, and the calls of it. Thread-safe. */
final class PartitionedMethod {
  private static final ConversionService TEXT = ApplicationConversionService.getSharedInstance();

  final String set;
  private final ConfigurableBeanFactory beans;
  private final Object bean;
  private final Method method;
  private final Method invocable;
  private final Partitioned annotation;
  private volatile PartitionedSettings settings;

  /** Throws an unchecked exception that names the mistake if the declaration is invalid. */
  PartitionedMethod(ConfigurableBeanFactory beans, Object bean, Method method) {
    this.beans = beans;
    this.bean = bean;
    this.method = method;
    annotation =
        Objects.requireNonNull(
            AnnotatedElementUtils.findMergedAnnotation(method, Partitioned.class));
    settings = PartitionedSettings.of(annotation, this::text);
    set = settings.set();
    Assert.isTrue(
        method.getParameterCount() == 1
            && TEXT.canConvert(String.class, method.getParameterTypes()[0]),
        "the method needs one parameter for the partition, such as a String");
    Assert.isTrue(
        method.getReturnType() == boolean.class || method.getReturnType() == void.class,
        "the method must return boolean or void");
    Assert.isTrue(
        !LockDeclaration.hasOwnThread(method), "an @Async call would outlast the ownership");
    invocable = AopUtils.selectInvocableMethod(method, bean.getClass());
    ReflectionUtils.makeAccessible(invocable);
  }

  private String text(String attribute) {
    return Objects.requireNonNull(beans.resolveEmbeddedValue(attribute));
  }

  Duration refresh() {
    return settings.refresh();
  }

  /** Follows changed settings. A running worker keeps its set, idle pause and grace period. */
  void reload() {
    settings = PartitionedSettings.of(annotation, this::text);
  }

  /** Asks the application for the current partitions. */
  List<String> list() {
    var context = new StandardEvaluationContext(bean);
    context.setBeanResolver(new BeanFactoryResolver(beans));
    Object found = settings.partitions().getValue(context);
    Object values = found instanceof Collection<?> collection ? collection.toArray() : found;
    Assert.isTrue(ObjectUtils.isArray(values), "partitions must give a collection or an array");
    return Stream.of(ObjectUtils.toObjectArray(values)).map(this::nameOf).toList();
  }

  /** Converts to the parameter's type first, so that a wrong value fails here and not in a call. */
  private String nameOf(@Nullable Object value) {
    String name = TEXT.convert(TEXT.convert(value, method.getParameterTypes()[0]), String.class);
    return Objects.requireNonNull(name, "a partition is null");
  }

  PartitionWorker start(Partitions client) {
    PartitionSet mine = client.of(set, list()).maxConcurrentCalls(annotation.maxConcurrentCalls());
    Duration period = settings.gracePeriod();
    if (period != null) {
      mine = mine.gracePeriod(period);
    }
    return mine.repeat(settings.idlePause(), this::call);
  }

  private boolean call(String partition, Hold hold) throws Exception {
    Object argument = TEXT.convert(partition, method.getParameterTypes()[0]);
    var call = new Call(null, Grant.of(hold), method, annotation.fenced(), List.of());
    try {
      return Boolean.TRUE.equals(CurrentCall.with(call, () -> invocable.invoke(bean, argument)));
    } catch (InvocationTargetException e) {
      ReflectionUtils.rethrowException(e.getTargetException());
      throw e;
    }
  }
}
