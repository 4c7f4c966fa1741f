package io.holdfast.spring.internal.task;

import io.holdfast.election.internal.PartitionHold;
import io.holdfast.schedule.internal.model.RunAuthority;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Observes each run of a job and each call of a repeated task. Jobs and partitions can be too many
 * to be tags, so their names are only on the span.
 */
public record TaskObservations(Supplier<ObservationRegistry> registry)
    implements UnaryOperator<Callable<Boolean>> {
  @Override
  public Callable<Boolean> apply(Callable<Boolean> task) {
    return () -> Objects.requireNonNull(describe().<Boolean, Exception>observeChecked(task::call));
  }

  private Observation describe() {
    RunAuthority run = RunAuthority.current();
    if (run != null) {
      return Observation.createNotStarted("holdfast.job.execution", registry.get())
          .contextualName("job " + run.name())
          .highCardinalityKeyValue("job", run.name());
    }
    String[] names = Objects.requireNonNull(PartitionHold.current()).name().split("/", 2);
    return Observation.createNotStarted("holdfast.partition.execution", registry.get())
        .contextualName("partition " + names[0])
        .lowCardinalityKeyValue("set", names[0])
        .highCardinalityKeyValue("partition", names[1]);
  }
}
