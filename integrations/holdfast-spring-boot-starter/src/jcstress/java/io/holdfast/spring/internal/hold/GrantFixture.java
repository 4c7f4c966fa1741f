package io.holdfast.spring.internal.hold;

import io.holdfast.kv.FencingToken;
import io.holdfast.locks.HoldState;
import io.holdfast.schedule.internal.model.RunAuthority;
import java.util.function.UnaryOperator;

/** A grant whose loss a test controls. */
final class GrantFixture {
  volatile boolean held = true;

  final Grant grant =
      Grant.of(
          new RunAuthority(
              "job",
              new FencingToken(1, 1),
              new RunAuthority.Basis(() -> held, HoldState.Held::new),
              UnaryOperator.identity()));
}
