package io.holdfast.spring.internal.task;

import io.holdfast.election.internal.partition.PartitionKeys;
import io.holdfast.spring.Partitioned;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.expression.Expression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.util.Assert;

/** The attributes of a {@link Partitioned} annotation that can have placeholders. */
public record PartitionedSettings(
    String set,
    Expression partitions,
    Duration refresh,
    Duration idlePause,
    @Nullable Duration gracePeriod) {
  /** Throws an unchecked exception that names the mistake if an attribute is invalid. */
  public static PartitionedSettings of(Partitioned annotation, UnaryOperator<String> resolver) {
    String set = PartitionKeys.of(resolver.apply(annotation.set())).set();
    Expression partitions =
        new SpelExpressionParser().parseExpression(resolver.apply(annotation.partitions()));
    Duration refresh = DurationStyle.detectAndParse(resolver.apply(annotation.refresh()));
    Assert.isTrue(refresh.toMillis() > 0, "refresh must be at least 1 ms");
    return new PartitionedSettings(
        set,
        partitions,
        refresh,
        upToADay("idlePause", resolver.apply(annotation.idlePause())),
        annotation.gracePeriod().isEmpty()
            ? null
            : upToADay("gracePeriod", resolver.apply(annotation.gracePeriod())));
  }

  private static Duration upToADay(String attribute, String text) {
    Duration time = DurationStyle.detectAndParse(text);
    Assert.isTrue(
        time.toMillis() > 0 && time.compareTo(Duration.ofDays(1)) <= 0,
        attribute + " must be 1 ms to one day, got " + text);
    return time;
  }
}
