package io.holdfast.cli.demo;

import io.holdfast.cli.demo.FencedCounter.Content;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of the lock demo.
 *
 * @param expected the number of rounds to complete
 * @param counted the number of rounds completed
 * @param granted the number of grants
 * @param fenced the number of writes rejected for a stale token
 * @param lost the number of writes skipped because the lock was lost
 * @param writes the accepted writes, in order
 * @param takeover the time from killing the holder to the next grant
 * @param breaks the planned number of server crashes
 * @param outages the time from each server crash to the next grant
 * @param handOversPerSecond the grant rate, excluding outages
 * @param took the total duration
 */
record DemoResult(
    long expected,
    long counted,
    long granted,
    long fenced,
    long lost,
    List<Content> writes,
    Duration takeover,
    int breaks,
    List<Duration> outages,
    double handOversPerSecond,
    Duration took) {

  /** Returns each check's description and whether it passed. */
  Map<String, Boolean> checks() {
    var checks = new LinkedHashMap<String, Boolean>();
    long reached = writes.isEmpty() ? 0 : writes.get(writes.size() - 1).number();
    checks.put(
        "the count is "
            + reached
            + ", exactly the "
            + counted
            + " rounds that were granted and written",
        reached == counted && counted == expected);
    checks.put("no update was lost: every write incremented the previous value", consecutive());
    checks.put("tokens are strictly increasing at the resource", tokensIncrease());
    checks.put("the mutex was taken over from the dead holder", !takeover.isZero());
    checks.put(
        breaks == 1
            ? "the server recovered everything it had acknowledged"
            : "the cluster survived " + breaks + " leader crashes",
        outages.size() == breaks);
    return checks;
  }

  boolean passed() {
    return !checks().containsValue(false);
  }

  private boolean consecutive() {
    for (int i = 0; i < writes.size(); i++) {
      if (writes.get(i).number() != i + 1) {
        return false;
      }
    }
    return true;
  }

  private boolean tokensIncrease() {
    for (int i = 1; i < writes.size(); i++) {
      if (!writes.get(i).token().isAfter(writes.get(i - 1).token())) {
        return false;
      }
    }
    return true;
  }
}
