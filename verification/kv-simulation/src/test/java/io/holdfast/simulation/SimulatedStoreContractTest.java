package io.holdfast.simulation;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.time.Clock;
import io.holdfast.simulation.contract.KeyValueStoreContract;
import io.holdfast.simulation.support.VirtualTime;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Tests the store contract on the simulated store without faults. */
class SimulatedStoreContractTest extends KeyValueStoreContract {
  private final SimulatedWorld world = SimulatedWorld.of(1);

  @Override
  protected KeyValueStore openStore() {
    return world.client("c1").store();
  }

  @Override
  public LocalStore local() {
    return world.server().store();
  }

  @Override
  public Clock clock() {
    return world.time().clock();
  }

  @Override
  public void advance(Duration time) {
    world.time().advance(time);
  }

  @Override
  public <T> T await(CompletionStage<T> stage) {
    try {
      return VirtualTime.await(world.time(), stage, PATIENCE);
    } catch (CompletionException e) {
      if (e.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      throw e;
    }
  }
}
