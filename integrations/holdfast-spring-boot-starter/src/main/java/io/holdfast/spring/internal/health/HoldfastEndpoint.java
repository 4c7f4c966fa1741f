package io.holdfast.spring.internal.health;

import io.holdfast.election.Leadership;
import io.holdfast.election.PartitionWorker;
import io.holdfast.election.Partitions;
import io.holdfast.kv.HoldfastException;
import io.holdfast.schedule.Jobs;
import io.holdfast.spring.internal.method.ActiveHolds;
import io.holdfast.spring.internal.method.ApplicationLeader;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

/** Shows this instance's annotated holds, leadership and partitions, and its application's jobs. */
@Endpoint(id = "holdfast")
public final class HoldfastEndpoint {
  private final ActiveHolds holds;
  private final ApplicationLeader leader;
  private final ConfigurableListableBeanFactory beans;

  public HoldfastEndpoint(
      ActiveHolds holds, ApplicationLeader leader, ConfigurableListableBeanFactory beans) {
    this.holds = holds;
    this.leader = leader;
    this.beans = beans;
  }

  @ReadOperation
  public Map<String, Object> status() throws InterruptedException {
    var status = new LinkedHashMap<String, Object>();
    status.put(
        "holds",
        holds.list().stream()
            .map(hold -> Map.of("name", hold.name(), "token", hold.token().toString()))
            .toList());
    Optional<Leadership> term = leader.term().filter(Leadership::isLeader);
    status.put("leader", term.isPresent());
    term.ifPresent(held -> status.put("epoch", held.epoch().toString()));
    try {
      status.put("partitions", partitions());
      status.put("jobs", jobs());
    } catch (HoldfastException e) {
      status.put("error", String.valueOf(e.getMessage()));
    }
    return status;
  }

  private Map<String, Set<String>> partitions() {
    var owned = new TreeMap<String, Set<String>>();
    for (Partitions client : created(Partitions.class)) {
      for (PartitionWorker worker : client.workers()) {
        owned.computeIfAbsent(worker.set(), set -> new TreeSet<>()).addAll(worker.owned());
      }
    }
    return owned;
  }

  private Map<String, Object> jobs() throws InterruptedException {
    var jobs = new TreeMap<String, Object>();
    for (Jobs client : created(Jobs.class)) {
      for (var job : client.statuses()) {
        String last = job.runs().isEmpty() ? "NONE" : job.runs().get(0).outcome().name();
        jobs.put(job.job(), Map.of("paused", job.paused(), "lastRun", last));
      }
    }
    return jobs;
  }

  /** Returns the beans that exist, because a lazy one may be impossible to create. */
  private <T> List<T> created(Class<T> type) {
    return Stream.of(beans.getBeanNamesForType(type, false, false))
        .filter(beans::containsSingleton)
        .map(name -> beans.getBean(name, type))
        .toList();
  }
}
