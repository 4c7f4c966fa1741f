package io.holdfast.spring.protection;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.spring.Applications;
import io.holdfast.spring.CurrentToken;
import io.holdfast.spring.DistributedLock;
import io.holdfast.spring.LeaderOnly;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Lazy;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Beans whose annotated methods would run without their lock, and similar ones that would not. */
@Tag("extended")
class UnprotectedMethodsTest {
  static class Stock {
    @DistributedLock("stock:#{#id}")
    public void take(int count, long id) {
      var _ = CurrentToken.get();
    }
  }

  static class Direct extends Stock {
    public void order(long id, int[] counts) {
      take(counts.length > 1 ? counts[0] * 2 : (int) (id >> 3), id);
    }
  }

  static class BesideItsProxy extends Stock {
    @Autowired @Lazy BesideItsProxy self;

    public void order() {
      self.take(1, 1);
      take(1, 2);
    }
  }

  static class InLambda extends Stock {
    public void order(List<Long> ids) {
      ids.forEach(id -> take(1, id));
    }
  }

  static class InInnerClass extends Stock {
    public Runnable order() {
      return new Runnable() {
        @Override
        public void run() {
          take(1, 1);
        }
      };
    }
  }

  static class OfAnotherId extends Stock {
    @DistributedLock("stock:#{#id}")
    public void move(long id, long other) {
      take(1, other);
    }
  }

  static class OfAChangedId extends Stock {
    @DistributedLock("stock:#{#id}")
    public void following(long id) {
      id++;
      take(1, id);
    }
  }

  static class OfEitherId extends Stock {
    @DistributedLock("stock:#{#id}")
    public void move(long id, long other) {
      take(1, other > 0 ? other : id);
    }
  }

  static class OfAReplacedId extends Stock {
    @DistributedLock("stock:#{#id}")
    public void move(long id, long other) {
      if (other == 0) {
        other = id;
      }
      take(1, other);
    }
  }

  static class WithASwitch extends Stock {
    public void order(int size) {
      take(
          switch (size) {
            case 0 -> throw new IllegalArgumentException("an empty order");
            default -> size;
          },
          1);
    }
  }

  record Box(int count) {}

  static class WithARecordPattern extends Stock {
    public void order(Object item) {
      take(
          switch (item) {
            case Box(int count) -> count;
            default -> 1;
          },
          1);
    }
  }

  /** The compiler gives a public class a bridge to each method of a package-private one. */
  public static class OfAHiddenSuperclass extends Direct {}

  static class ThroughASharedHelper extends Stock {
    @DistributedLock("stock:#{#id}")
    public void locked(long id) {
      helper(id);
    }

    public void order(long id) {
      helper(id);
    }

    private void helper(long id) {
      take(1, id);
    }
  }

  abstract static class Template<T> {
    public void handle(T item) {
      process(item);
    }

    protected abstract void process(T item);
  }

  static class FromItsSuperclass extends Template<String> {
    @Override
    @DistributedLock("stock")
    protected void process(String item) {}
  }

  static class Reference {
    public Runnable task() {
      return this::purge;
    }

    @LeaderOnly
    public void purge() {}
  }

  static class ReaderWrites {
    @DistributedLock(name = "stock", mode = DistributedLock.Mode.READ)
    public void read() {
      write();
    }

    @DistributedLock(name = "stock", mode = DistributedLock.Mode.WRITE)
    public void write() {}
  }

  static class LazyStream {
    @DistributedLock("stock")
    public Stream<String> items() {
      return Stream.of();
    }
  }

  static class PlainFuture {
    @DistributedLock("stock")
    public Future<String> items() {
      return new CompletableFuture<>();
    }
  }

  static class Later {
    @DistributedLock("stock")
    public Callable<String> items() {
      return () -> "";
    }
  }

  @EnableScheduling
  static class Cron {
    @Scheduled(cron = "${tick:0 0 3 * * *}")
    @DistributedLock(name = "invoices", ifBusy = DistributedLock.IfBusy.SKIP)
    public void send() {}
  }

  @ParameterizedTest
  @CsvSource({
    "Direct, Direct.order calls UnprotectedMethodsTest$Stock.take on this",
    "BesideItsProxy, BesideItsProxy.order calls",
    "InLambda, InLambda.order calls",
    "InInnerClass, InInnerClass.order calls",
    "OfAnotherId, OfAnotherId.move calls",
    "OfAChangedId, OfAChangedId.following calls",
    "OfEitherId, OfEitherId.move calls",
    "OfAReplacedId, OfAReplacedId.move calls",
    "WithASwitch, WithASwitch.order calls",
    "WithARecordPattern, WithARecordPattern.order calls",
    "OfAHiddenSuperclass, Direct.order calls",
    "ThroughASharedHelper, ThroughASharedHelper.order calls",
    "FromItsSuperclass, Template.handle calls",
    "Reference, Reference.task calls",
    "ReaderWrites, ReaderWrites.read calls",
    "LazyStream, after the lock is released",
    "PlainFuture, after the lock is released",
    "Later, after the lock is released",
    "Cron, Set ifBusy = SKIP and an atLeast"
  })
  void shouldRefuseToStart(String bean, String text) throws Exception {
    Class<?> type = Class.forName(getClass().getName() + "$" + bean);

    String message = Applications.refusal(() -> Applications.start(type, Applications.MEMORY));

    assertTrue(message.contains(text), message);
  }

  static class UnderTheSameLock extends Stock {
    @DistributedLock("stock:#{#item}")
    public void order(double price, Long item, List<Integer> counts) {
      take((int) (price * 2), item);
      counts.forEach(count -> take(count, item));
      helper(item);
      take(counts.isEmpty() ? 1 : 2, item);
    }

    private void helper(long id) {
      take(1, id);
    }

    @Override
    public void take(int count, long id) {
      super.take(count, id);
      if (count > 1) {
        take(count - 1, id);
      }
    }
  }

  /** The compiler moves the earlier arguments to variables if a switch has a try. */
  static class WithSavedArguments {
    @DistributedLock("stock:#{#id}")
    public void take(String id, int count) {}

    @DistributedLock("stock:#{#id}")
    public void order(String id, String count) {
      take(
          id,
          switch (count) {
            case "dozen" -> 12;
            default -> {
              try {
                yield Integer.parseInt(count);
              } catch (NumberFormatException e) {
                yield 1;
              }
            }
          });
    }
  }

  public static class WithBridges extends UnderTheSameLock {}

  static class OnOtherObjects implements Consumer<String> {
    @Autowired @Lazy Consumer<String> self;

    public void order(List<OnOtherObjects> others) {
      self.accept(toString());
      others.forEach(other -> other.accept("a"));
      Consumer<String> printer = text -> {};
      printer.accept("b");
    }

    @Override
    @DistributedLock("stock")
    public void accept(String item) {}
  }

  static class WriterReads {
    @DistributedLock(name = "stock", mode = DistributedLock.Mode.WRITE)
    public void write() {
      new Runnable() {
        @Override
        public void run() {
          read();
        }
      }.run();
    }

    @DistributedLock(name = "stock", mode = DistributedLock.Mode.READ)
    public void read() {}

    @Async
    @DistributedLock("stock")
    public Future<String> later() {
      return CompletableFuture.completedFuture("done");
    }
  }

  @EnableScheduling
  static class OncePerTick {
    @Scheduled(cron = "0 0 3 * * *")
    @DistributedLock(name = "a", ifBusy = DistributedLock.IfBusy.SKIP, atLeast = "1m")
    public void skipping() {}

    @Scheduled(cron = "0 0 3 * * *")
    @LeaderOnly
    @DistributedLock("b")
    public void leading() {}

    @Scheduled(cron = "0 0 3 * * *")
    @SchedulerLock(name = "task")
    @DistributedLock("c")
    public void underShedLock() {}

    @Scheduled(cron = "${tick:-}")
    @DistributedLock("d")
    public void disabled() {}

    @Scheduled(fixedDelay = 60_000, initialDelay = 60_000)
    @DistributedLock("e")
    public void polling() {}
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        UnderTheSameLock.class,
        WithBridges.class,
        WithSavedArguments.class,
        OnOtherObjects.class,
        WriterReads.class,
        OncePerTick.class
      })
  void shouldStart(Class<?> type) {
    try (var context = Applications.start(type, Applications.MEMORY)) {
      assertTrue(context.isRunning());
    }
  }
}
