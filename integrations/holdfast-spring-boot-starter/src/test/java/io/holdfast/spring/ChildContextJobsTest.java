package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.holdfast.schedule.Job;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContextException;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

@Timeout(60)
@Tag("extended")
class ChildContextJobsTest {
  static class Ticking {
    final AtomicInteger runs = new AtomicInteger();

    @Bean
    Job tick() {
      return Job.every("tick", Duration.ofSeconds(1), run -> runs.incrementAndGet());
    }
  }

  private static ConfigurableApplicationContext child(
      ConfigurableApplicationContext parent, Class<?> beans) {
    return new SpringApplicationBuilder(beans, Applications.Starter.class)
        .parent(parent)
        .web(WebApplicationType.NONE)
        .properties("spring.main.banner-mode=off")
        .run();
  }

  private static void awaitRuns(ConfigurableApplicationContext context) throws Exception {
    AtomicInteger runs = context.getBean(Ticking.class).runs;
    int before = runs.get();
    Applications.await("two more runs", () -> runs.get() >= before + 2);
  }

  @Test
  void shouldLeaveInheritedJobsToTheContextThatStartedThem() throws Exception {
    try (var parent = Applications.start(Ticking.class, Applications.MEMORY)) {
      try (var child = child(parent, Applications.Empty.class)) {
        child(child, Applications.Empty.class).close();
      }

      awaitRuns(parent);
    }
  }

  @Test
  void shouldRunTheJobOfAChildOnTheIdleSchedulerOfItsParent() throws Exception {
    try (var parent = Applications.start(Applications.Empty.class, Applications.MEMORY);
        var child = child(parent, Ticking.class)) {
      awaitRuns(child);
    }
  }

  @Test
  void shouldFailRatherThanIgnoreTheJobOfAChild() {
    try (var parent = Applications.start(Ticking.class, Applications.MEMORY)) {
      assertThrows(ApplicationContextException.class, () -> child(parent, Ticking.class));
    }
  }
}
