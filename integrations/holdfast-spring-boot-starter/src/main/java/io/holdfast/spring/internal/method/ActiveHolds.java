package io.holdfast.spring.internal.method;

import io.holdfast.locks.Hold;
import io.holdfast.locks.HoldState;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.aop.framework.AopInfrastructureBean;

/** The holds of annotated methods, for the Actuator endpoint. Thread-safe. */
public final class ActiveHolds implements AopInfrastructureBean {
  private final Set<Hold> holds = ConcurrentHashMap.newKeySet();

  void add(Hold hold) {
    holds.add(hold);
    hold.onState(state -> {
      if (state instanceof HoldState.Lost || state instanceof HoldState.Released) {
        holds.remove(hold);
      }
    });
  }

  public List<Hold> list() {
    return holds.stream().filter(Hold::held).toList();
  }
}
