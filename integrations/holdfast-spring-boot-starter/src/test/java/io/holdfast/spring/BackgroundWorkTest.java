package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.holdfast.election.Elections;
import io.holdfast.election.Partitions;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.schedule.Job;
import io.holdfast.schedule.Jobs;
import io.holdfast.spring.LeadershipEvent.Granted;
import io.holdfast.spring.internal.method.ApplicationLeader;
import io.holdfast.testkit.Eventually;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.EventListener;
import org.springframework.context.event.GenericApplicationListener;
import org.springframework.core.ResolvableType;
import org.springframework.samples.SampleRelay;
import org.springframework.scheduling.annotation.EnableScheduling;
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

  static class EarlyMono extends Chores {
    @Bean
    static Mono<String> early(Chores chores) {
      return chores.emit();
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

  @EnableScheduling
  static class Scheduling {}

  static class Nightly extends Scheduling {
    @Scheduled(cron = "${nightly:0 0 3 29 2 *}")
    @LeaderOnly
    void sweep() {}
  }

  @EnableScheduling
  static class ScheduledListener extends UnscheduledListener {}

  @Lazy
  static class NeverCreated extends Nightly {}

  @EnableScheduling
  static class JoinsAtStartUp extends Chores {
    @Scheduled(cron = "0 0 3 29 2 *")
    @LeaderOnly
    void sweep() {}
  }

  static class Daily extends Scheduling {
    static final Semaphore runs = new Semaphore(0);

    @Scheduled(fixedRate = 1, timeUnit = TimeUnit.DAYS)
    @LeaderOnly
    void sweep() {
      runs.release();
    }
  }

  static class ReactiveDaily extends Scheduling {
    @Scheduled(fixedRate = 1, timeUnit = TimeUnit.DAYS)
    @LeaderOnly
    Mono<Void> sweep() {
      return Mono.fromRunnable(Daily.runs::release);
    }
  }

  static class Listener implements ApplicationListener<PayloadApplicationEvent<Granted>> {
    @Override
    public void onApplicationEvent(PayloadApplicationEvent<Granted> event) {}
  }

  static class LambdaListener {
    @Bean
    ApplicationListener<PayloadApplicationEvent<Granted>> listener() {
      return event -> {};
    }
  }

  static class PayloadListener {
    @EventListener
    void elected(PayloadApplicationEvent<? extends LeadershipEvent> event) {}
  }

  static class AddedListener {
    AddedListener(ConfigurableApplicationContext context) {
      context.addApplicationListener(new Listener());
    }
  }

  static class GeneralListener extends Chores {
    @EventListener
    void log(PayloadApplicationEvent<?> event) {}
  }

  static class Prepared extends Chores {
    @EventListener
    void prepare(Granted event) {}
  }

  public interface Source<T> {}

  public static class Supplying implements Source<Locale> {}

  public static class AnyListener implements GenericApplicationListener, Source<Locale> {
    @Override
    public boolean supportsEventType(ResolvableType type) {
      return true;
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {}
  }

  public static class SupplyingListener {
    @EventListener
    public void on(Supplying event) {}
  }

  static class WithLibraryBean {
    static Object bean;

    @Bean
    Object library() {
      return bean;
    }
  }

  static class WithLateJob {
    @EventListener
    void ready(ApplicationReadyEvent event) {
      event.getApplicationContext().getBean(Jobs.class).add(new WithJob().nightly());
    }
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
  void shouldRunAMonoThatWasCreatedBeforeTheStart() {
    try (var context = Applications.start(EarlyMono.class, Applications.MEMORY)) {
      assertEquals("ran", context.getBean("early", Mono.class).block());
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {Daily.class, ReactiveDaily.class})
  void shouldNotSkipARunThatIsDueAtStartUp(Class<?> beans) throws Exception {
    var context = Applications.start(beans, Applications.MEMORY);
    try (context) {
      assertTrue(Daily.runs.tryAcquire(20, TimeUnit.SECONDS));
    }
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        Nightly.class,
        Listener.class,
        LambdaListener.class,
        PayloadListener.class,
        AddedListener.class
      })
  void shouldLeadWithoutACall(Class<?> beans) throws Exception {
    try (var context = Applications.start(beans, Applications.MEMORY)) {
      Applications.await(
          "a term", () -> context.getBean(ApplicationLeader.class).term().isPresent());
    }
  }

  @Test
  void shouldWarnOnceOfAScheduledMethodThatTheLeaderLacks() throws Exception {
    String roles = "holdfast.leader.election=roles";
    try (var log = new CapturedLog();
        var web = Applications.start(JoinsAtStartUp.class, SHARED, roles, "holdfast.owner=web")) {
      assertEquals("ran", web.getBean(Chores.class).emit().block());
      try (var same =
              Applications.start(JoinsAtStartUp.class, SHARED, roles, "holdfast.owner=same");
          var worker = Applications.start(Nightly.class, SHARED, roles, "holdfast.owner=worker")) {
        same.getBean(JoinsAtStartUp.class).sweep();
        assertNull(same.getBean(Chores.class).emit().block());
        worker.getBean(Nightly.class).sweep();
        worker.getBean(Nightly.class).sweep();
        Applications.await(
            "the warning",
            () -> log.count("Nightly.sweep is skipped here, and the leader 'web'") > 0);
        assertEquals(1, log.count("does not schedule"));
        assertEquals(
            Bytes.EMPTY,
            web.getBean(Elections.class).election("roles").leader().orElseThrow().value());
      }
    }
  }

  @Test
  void shouldNameALeaderWithTheSameOwnerAndAWorkingRemedy() {
    try (var log = new CapturedLog()) {
      for (String election : List.of("cached", "${random.uuid}")) {
        try (var cached = instance("test", "holdfast.leader.election=" + election);
            var later = instance("test", "holdfast.leader.election=" + election)) {
          assertEquals("ran", cached.getBean(Chores.class).emit().block());
          assertEquals(
              election.equals("cached") ? null : "ran", later.getBean(Chores.class).emit().block());
        }
      }
      assertEquals(1, log.count("own owner 'test'"));
      assertEquals(0, log.count("check the connection"));
    }
  }

  static Stream<Arguments> bystanders() {
    return Stream.of(
        arguments(Nightly.class, "nightly=-"),
        arguments(Nightly.class, "nightly=0 0 3 31 2 *"),
        arguments(NeverCreated.class, "unused="),
        arguments(GeneralListener.class, "unused="));
  }

  @ParameterizedTest
  @MethodSource("bystanders")
  void shouldLeaveTheLeadershipToAnInstanceThatCalls(Class<?> beans, String property) {
    String election = "holdfast.leader.election=" + beans.getSimpleName();
    var bystander = Applications.start(beans, SHARED, election, property);
    try (bystander;
        var worker = instance("worker", election)) {
      assertEquals("ran", worker.getBean(Chores.class).emit().block());
    }
  }

  @Test
  void shouldWarnIfTheFirstCallIsSkippedWithoutAResult() {
    String election = "holdfast.leader.election=undecided";
    // A leader with the same owner may be this instance's earlier life, so it is no result.
    try (var log = new CapturedLog();
        var earlier = instance("same", election);
        var follower = instance("other", election);
        var later = instance("same", election)) {
      assertEquals("ran", earlier.getBean(Chores.class).emit().block());
      assertNull(follower.getBean(Chores.class).emit().block());
      assertNull(later.getBean(Chores.class).emit().block());
      assertEquals(1, log.count("call is skipped"));
    }
  }

  @Test
  void shouldMakeTheFirstCallWaitForALeaderLongAfterJoining() throws Exception {
    String[] same = {SHARED, "holdfast.leader.election=late", "holdfast.owner=same"};
    var earlier = Applications.start(Chores.class, same);
    try (earlier) {
      assertEquals("ran", earlier.getBean(Chores.class).emit().block());
      try (var later = Applications.start(JoinsAtStartUp.class, same)) {
        Eventually.pass(Duration.ofMillis(5100));

        var call = later.getBean(Chores.class).emit().toFuture();
        earlier.close();

        assertEquals("ran", call.get());
      }
    }
  }

  @Test
  void shouldNotMakeACallWaitIfAListenerMethodPreparesIt() throws Exception {
    String[] same = {SHARED, "holdfast.leader.election=prepared", "holdfast.owner=same"};
    try (var log = new CapturedLog();
        var leader = Applications.start(Prepared.class, same)) {
      Applications.await(
          "a term", () -> leader.getBean(ApplicationLeader.class).term().isPresent());
      try (var follower = Applications.start(Prepared.class, same)) {
        assertNull(follower.getBean(Prepared.class).emit().block());
      }
      assertEquals(0, log.count("call is skipped"));
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {Supplying.class, SupplyingListener.class, AnyListener.class})
  void shouldStartWithABeanOrEventWhoseTypeArgumentIsMissing(Class<?> bean) throws Exception {
    // As with an optional library that is absent.
    var loader =
        new ClassLoader(getClass().getClassLoader()) {
          Class<?> define(Class<?> original) throws IOException {
            String file = original.getName().replace('.', '/') + ".class";
            try (var in = getResourceAsStream(file)) {
              byte[] bytes =
                  new String(in.readAllBytes(), StandardCharsets.ISO_8859_1)
                      .replace("java/util/Locale", "java/util/Absent")
                      .getBytes(StandardCharsets.ISO_8859_1);
              return defineClass(null, bytes, 0, bytes.length);
            }
          }
        };
    Class<?> supplying = loader.define(Supplying.class);
    Class<?> type = bean == Supplying.class ? supplying : loader.define(bean);
    WithLibraryBean.bean = type.getConstructor().newInstance();

    try (var context = Applications.start(WithLibraryBean.class, Applications.MEMORY)) {
      assertTrue(context.isRunning());
    }
  }

  @Test
  void shouldOnlyWarnOfAListenerInterfaceWithoutAnElection() {
    try (var log = new CapturedLog()) {
      Applications.start(Listener.class, Applications.MEMORY, "spring.application.name=").close();
      assertEquals(1, log.count("gets no events"));
    }
  }

  @Test
  void shouldWarnOfSchedulingOnlyIfItIsOff() {
    try (var log = new CapturedLog()) {
      Applications.start(ScheduledListener.class, Applications.MEMORY).close();
      assertEquals(0, log.count("scheduling is off"));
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
  void shouldKeepTheJvmAliveForAJobThatIsAddedLaterAndLogIt() {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    try (var log = new CapturedLog();
        var context = Applications.start(WithLateJob.class, SHARED, "holdfast.jobs.spread=true")) {
      assertTrue(context.isRunning());
      assertEquals(1, keepingTheJvmAlive(before).size());
      assertEquals(1, log.count("spring.main.keep-alive=false"));
    }
  }

  static Stream<Arguments> commands() {
    return Stream.of(
        arguments(WithoutWork.class, "unused="),
        arguments(WithoutWork.class, "holdfast.jobs.spread=true"),
        arguments(WithJob.class, "spring.main.keep-alive=false"),
        arguments(WithWorker.class, "spring.main.keep-alive=false"));
  }

  @ParameterizedTest
  @MethodSource("commands")
  void shouldLetACommandEnd(Class<?> beans, String property) {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    try (var context = Applications.start(beans, SHARED, property)) {
      assertTrue(context.isRunning());
      assertEquals(List.of(), keepingTheJvmAlive(before));
    }
  }
}
