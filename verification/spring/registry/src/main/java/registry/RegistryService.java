package registry;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import javax.sql.DataSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Profile;
import org.springframework.integration.jdbc.lock.DefaultLockRepository;
import org.springframework.integration.jdbc.lock.JdbcLockRegistry;
import org.springframework.integration.jdbc.lock.LockRepository;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

/**
 * Uses a lock registry as an application does. The profile {@code jdbc} adds the one bean that a
 * migration removes, and the same checks must pass with and without it.
 */
@SpringBootApplication
public class RegistryService {
  @Bean
  DefaultLockRepository lockRepository(DataSource database) {
    return new DefaultLockRepository(database);
  }

  @Bean
  @Profile("jdbc")
  JdbcLockRegistry lockRegistry(LockRepository repository) {
    return new JdbcLockRegistry(repository);
  }

  @Bean
  LockRegistryLeaderInitiator leaderInitiator(Registries registries) {
    return new LockRegistryLeaderInitiator(registries.plain());
  }

  public static void main(String[] arguments) throws Exception {
    try (var context = SpringApplication.run(RegistryService.class, arguments)) {
      var registries = context.getBean(Registries.class);
      String type = registries.plain().getClass().getName();
      check(
          type.startsWith("io.holdfast") != context.getEnvironment().matchesProfiles("jdbc"),
          type + " is the registry");
      for (String key :
          List.of("order-1", "\u9501".repeat(50), "https://example.org/" + "a.b/".repeat(80))) {
        useLock(registries, key);
      }
      registries.useTimesToLive();
      var leadership = context.getBean(LockRegistryLeaderInitiator.class).getContext();
      for (int i = 0; i < 300 && !leadership.isLeader(); i++) {
        Thread.sleep(100);
      }
      check(leadership.isLeader(), "the service leads");
      System.out.println("The service works with " + type);
    }
  }

  private static void useLock(Registries registries, String key) throws Exception {
    Lock lock = registries.plain().obtain(key);
    check(lock.equals(registries.plain().obtain(key)), "locks of one key are equal");
    lock.lock();
    try {
      registries.renewable().renewLock(key);
      registries.expirable().expireUnusedOlderThan(0);
      registries.plain().executeLocked(key, Duration.ofSeconds(5), () -> {});
      check(
          !onAnotherThread(() -> registries.plain().obtain(key).tryLock()), "a held lock is busy");
    } finally {
      lock.unlock();
    }
    check(
        onAnotherThread(
            () -> registries.plain().executeLocked(key, Duration.ofSeconds(5), () -> true)),
        "an unlocked lock is free");
  }

  private static boolean onAnotherThread(Callable<Boolean> task) throws Exception {
    var result = new FutureTask<>(task);
    new Thread(result).start();
    return result.get(30, TimeUnit.SECONDS);
  }

  static void check(boolean condition, String claim) {
    if (!condition) {
      throw new AssertionError("not true: " + claim);
    }
  }
}
