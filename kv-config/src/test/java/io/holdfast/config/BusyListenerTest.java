package io.holdfast.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Changes that arrive while a listener is still in its first call. */
class BusyListenerTest {
  private final ConfigWorld world = new ConfigWorld();
  private final ConfigView view = world.view();
  private final ConfigValue<Integer> value = view.value("a", 0);
  private final List<String> calls = new ArrayList<>();

  /** Records a call. The first one returns only after the view has seen each of {@code writes}. */
  private void called(String call, String... writes) {
    calls.add(call);
    if (calls.size() == 1) {
      for (String text : writes) {
        world.put("a", text);
      }
    }
  }

  private void expect(String... expected) {
    world.put("a", "1");
    world.settle();
    assertEquals(List.of(expected), calls);
  }

  private static String text(ConfigDiff diff) {
    return diff.changes().stream()
        .map(change -> change.before().orElse("") + ">" + change.after().orElse(""))
        .collect(Collectors.joining(" "));
  }

  @Test
  void shouldSkipToTheLatestValue() {
    value.onChange((before, after) -> called(before + ">" + after, "2", "3", "4"));
    expect("0>1", "1>4");
  }

  @Test
  void shouldNotNotifyAValueListenerOfAChangeUndoneWhileItWasBusy() {
    value.onChange((before, after) -> called(before + ">" + after, "2", "1"));
    expect("0>1");
  }

  @Test
  void shouldMergeDiffsOfMatchingKeys() {
    view.onChange(
        "*",
        diff -> {
          called(text(diff), "2", "3");
          world.putAll("b", "new", "not.matched", "x");
        });
    expect(">1", "1>3 >new");
  }

  @Test
  void shouldNotNotifyADiffListenerOfAChangeUndoneWhileItWasBusy() {
    view.onChange("a", diff -> called(text(diff), "2", "1"));
    expect(">1");
  }

  @Test
  void shouldDeliverOnlyTheLatestRejectionAndThenTheLatestValue() {
    value.onChange((before, after) -> called(before + ">" + after, "2", "bad", "worse", "5"));
    value.onRejection(rejection -> called("rejected " + rejection.revision()));
    expect("0>1", "rejected 4", "1>5");
  }
}
