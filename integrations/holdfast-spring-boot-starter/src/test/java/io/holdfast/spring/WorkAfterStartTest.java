package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.KeyValueStore;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.Jobs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.EnableAspectJAutoProxy;

@Timeout(60)
@Tag("extended")
class WorkAfterStartTest {
  @EnableAspectJAutoProxy(proxyTargetClass = true)
  static class Service implements SmartLifecycle {
    final Set<String> ran = ConcurrentHashMap.newKeySet();
    @Autowired Jobs jobs;
    @Autowired KeyValueStore store;
    private volatile List<String> campaignsDuringStart;

    private Job job(String name) {
      return Job.every(name, Duration.ofSeconds(1), run -> ran.add(name));
    }

    @Bean
    Job declared() {
      return job("declared");
    }

    @Partitioned(set = "tenants", partitions = "{'a'}")
    public void relay(String tenant) {
      ran.add("partition");
    }

    @Override
    public void start() {
      jobs.add(job("added"));
      try {
        // Nothing signals that no campaign has begun.
        Thread.sleep(500);
        var keys = new ArrayList<String>();
        for (var bucket : store.buckets()) {
          keys.addAll(store.bucket(bucket.config().name()).keys("lease.>").items());
        }
        campaignsDuringStart = keys;
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public void stop() {}

    @Override
    public boolean isRunning() {
      return campaignsDuringStart != null;
    }

    Set<String> ran() {
      return ran;
    }

    List<String> campaignsDuringStart() {
      return campaignsDuringStart;
    }
  }

  @Test
  void shouldStartJobsAndPartitionsOnlyAfterAllBeans() throws Exception {
    try (var context = Applications.start(Service.class, Applications.MEMORY)) {
      Service service = context.getBean(Service.class);

      assertEquals(List.of(), service.campaignsDuringStart());
      Applications.await("all work", () -> service.ran().size() == 3);
    }
  }
}
