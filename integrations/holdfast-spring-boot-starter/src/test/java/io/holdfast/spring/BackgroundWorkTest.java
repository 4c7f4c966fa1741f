package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.election.Elections;
import io.holdfast.election.Partitions;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.Jobs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.samples.SampleRelay;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;

/** Tests that leader-only methods, partitions and jobs really run. */
@Timeout(60)
@Tag("extended")
class BackgroundWorkTest {
  private static final String SHARED = "holdfast.embedded.shared=true";

  static class Chores {
    @LeaderOnly
    void run(Runnable work) {
      work.run();
    }

    @LeaderOnly
    Mono<String> emit() {
      return Mono.just("ran");
    }
  }

  static class WithOwnElections extends Chores {
    @Bean
    static Elections elections(KeyValueStore store) {
      return Elections.on(store, options -> options.owner("host-1"));
    }
  }

  static class UnscheduledListener {
    @Scheduled(fixedRate = 500)
    @LeaderOnly
    void sweep() {}

    @EventListener
    void elected(LeadershipEvent.Granted event) {}
  }

  static class WithJob {
    @Bean
    Job nightly() {
      return Job.every("nightly", Duration.ofDays(1), run -> {});
    }
  }

  static class WithWorker {
    @Bean
    ApplicationRunner worker(Partitions partitions) {
      return arguments ->
          partitions
              .of("set", List.of("only"))
              .repeat(Duration.ofSeconds(1), (name, hold) -> false);
    }
  }

  static class WithoutWork {
    @Bean
    ApplicationRunner reader(Partitions partitions, Jobs jobs) {
      return arguments -> jobs.statuses();
    }
  }

  private static ConfigurableApplicationContext instance(String owner, String election) {
    return Applications.start(Chores.class, SHARED, election, "holdfast.owner=" + owner);
  }

  @ParameterizedTest
  @ValueSource(strings = {"spring.application.name", "holdfast.leader.election"})
  void shouldRunTheFirstCallEvenIfAnInstanceWithoutCallsStartedEarlier(String naming)
      throws Exception {
    String name = naming.replace('.', '-');
    try (var api = instance("api", naming + "=" + name);
        var worker = instance("worker", naming + "=" + name);
        var follower = instance("follower", naming + "=" + name)) {
      var runs = new ArrayList<String>();

      worker.getBean(Chores.class).run(() -> runs.add("worker"));
      follower.getBean(Chores.class).run(() -> runs.add("follower"));

      assertEquals(List.of("worker"), runs);
      assertEquals(
          "worker", api.getBean(Elections.class).election(name).leader().orElseThrow().owner());
    }
  }

  /** Repeated, because an observer and the candidate learn of a term in either order. */
  @RepeatedTest(20)
  void shouldRunTheFirstCallIfTheElectionsBeanHasAnotherOwner() {
    try (var context = Applications.start(WithOwnElections.class, Applications.MEMORY)) {
      var runs = new ArrayList<String>();

      context.getBean(Chores.class).run(() -> runs.add("first"));

      assertEquals(List.of("first"), runs);
    }
  }

  @Test
  void shouldRunTheFirstCallOfAReactiveMethod() {
    try (var context = Applications.start(Chores.class, Applications.MEMORY)) {
      assertEquals("ran", context.getBean(Chores.class).emit().block());
    }
  }

  @Test
  void shouldWarnIfAListenerMakesAnInstanceWithoutSchedulingCampaign() {
    try (var log = new CapturedLog()) {
      Applications.start(UnscheduledListener.class, Applications.MEMORY).close();
      assertEquals(1, log.count("scheduling is off"));
    }
  }

  @Test
  void shouldCallAPartitionedMethodInAPackageOfSpring() throws Exception {
    try (var context = Applications.start(SampleRelay.class, Applications.MEMORY)) {
      Applications.await("the call", context.getBean(SampleRelay.class)::wasCalled);
    }
  }

  private static List<Thread> keepingTheJvmAlive(Set<Thread> before) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !thread.isDaemon() && !before.contains(thread))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(classes = {SampleRelay.class, WithJob.class, WithWorker.class})
  void shouldKeepTheJvmAliveUntilTheContextCloses(Class<?> work) throws Exception {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    var context = Applications.start(work, SHARED, "spring.main.lazy-initialization=true");
    try (context) {
      assertEquals(1, keepingTheJvmAlive(before).size());
    }
    Applications.await("the thread's end", () -> keepingTheJvmAlive(before).isEmpty());
  }

  @Test
  void shouldLetAProgramWithoutWorkEnd() {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    try (var context = Applications.start(WithoutWork.class, SHARED)) {
      assertTrue(context.isRunning());
      assertEquals(List.of(), keepingTheJvmAlive(before));
    }
  }
}
