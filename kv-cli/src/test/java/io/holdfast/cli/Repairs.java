package io.holdfast.cli;

import io.holdfast.console.internal.inspect.Problem;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks a test that plants these problems, runs the command that {@code status} prints for each,
 * and checks that they end. {@link RepairsTest} requires one for every kind, and {@link
 * RepairCheck} requires the gauge and a healthy client.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@ExtendWith(RepairCheck.class)
public @interface Repairs {
  /** The kinds of problem. */
  Problem.Kind[] value();
}
