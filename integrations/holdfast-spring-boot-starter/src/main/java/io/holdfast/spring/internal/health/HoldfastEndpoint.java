package io.holdfast.spring.internal.health;

import io.holdfast.election.Leadership;
import io.holdfast.kv.HoldfastException;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.Jobs;
import io.holdfast.spring.internal.method.ActiveHolds;
import io.holdfast.spring.internal.method.ApplicationLeader;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

/** Shows this instance's annotated holds and leadership, and its application's jobs. */
@Endpoint(id = "holdfast")
public final class HoldfastEndpoint {
  private final ActiveHolds holds;
  private final ApplicationLeader leader;
  private final ListableBeanFactory beans;

  public HoldfastEndpoint(ActiveHolds holds, ApplicationLeader leader, ListableBeanFactory beans) {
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
      status.put("jobs", jobs());
    } catch (HoldfastException e) {
      status.put("error", String.valueOf(e.getMessage()));
    }
    return status;
  }

  private Map<String, Object> jobs() throws InterruptedException {
    var jobs = new TreeMap<String, Object>();
    if (beans.getBeanNamesForType(Job.class).length > 0) {
      for (var job : beans.getBean(Jobs.class).statuses()) {
        String last = job.runs().isEmpty() ? "NONE" : job.runs().get(0).outcome().name();
        jobs.put(job.job(), Map.of("paused", job.paused(), "lastRun", last));
      }
    }
    return jobs;
  }
}
