package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests which listeners are notified of which changes, and in what order. */
class ListenersTest {
  private final ConfigWorld world = new ConfigWorld();
  private final ConfigView view = world.view();
  private final List<String> heard = new ArrayList<>();

  @Test
  void shouldNotifyOncePerTransactionWithTheKeysThatMatchTheFilter() {
    view.onChange("db.>", diff -> heard.add(diff.changes().toString()));
    view.onChange("other", diff -> heard.add("other " + diff.changes()));

    world.putAll("db.a", "1", "db.b", "1", "app.c", "1");
    world.put("db.a", "2");
    world.put("db.a", "2");
    world.delete("db.b");

    assertEquals(
        List.of("[added 'db.a', added 'db.b']", "[changed 'db.a']", "[removed 'db.b']"), heard);
  }

  @Test
  void shouldReportTheOldAndNewValue() {
    world.put("a", "1");
    var diffs = new ArrayList<ConfigDiff>();
    view.onChange("a", diffs::add);

    long second = world.put("a", "2");
    world.delete("a");

    assertEquals(Optional.of("1"), diffs.get(0).changes().get(0).before());
    assertEquals(Optional.of("2"), diffs.get(0).changes().get(0).after());
    assertEquals(second, diffs.get(0).to());
    assertEquals(Optional.empty(), diffs.get(1).changes().get(0).after());
  }

  @Test
  void shouldNotNotifyAfterClose() {
    var keys = view.onChange(">", diff -> heard.add("keys"));
    var value = view.value("a", 0);
    var changes = value.onChange((before, after) -> heard.add("change"));
    var use = value.subscribe(now -> heard.add("use " + now));
    world.settle();
    world.put("a", "1");
    var before = List.copyOf(heard);

    keys.close();
    changes.close();
    use.close();
    world.put("a", "2");

    assertEquals(List.of("change", "keys", "use 0", "use 1"), before.stream().sorted().toList());
    assertEquals(before, heard);
  }

  @Test
  void shouldContinueAfterAKeyListenerThrows() {
    view.onChange(
        "a",
        diff -> {
          throw new IllegalStateException("thrown on purpose by a test's listener");
        });
    view.onChange("a", diff -> heard.add("told"));

    world.put("a", "1");
    world.put("a", "2");

    assertEquals(List.of("told", "told"), heard);
  }

  /** A listener for one change also sees the other changes of the same transaction. */
  @Test
  void shouldNotNotifyBeforeAllValuesAreUpdated() {
    var first = view.value("first", 0);
    var second = view.value("second", 0);
    first.onChange((before, after) -> heard.add("second is " + second.get()));
    second.onChange((before, after) -> heard.add("first is " + first.get()));
    view.onChange("first", diff -> heard.add("both are " + first.get() + second.get()));

    world.putAll("first", "1", "second", "1");

    assertEquals(
        List.of("both are 11", "first is 1", "second is 1"), heard.stream().sorted().toList());
  }
}
