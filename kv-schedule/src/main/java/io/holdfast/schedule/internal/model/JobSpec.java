package io.holdfast.schedule.internal.model;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.internal.text.Excerpt;
import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a job, as the scheduler sees it. Immutable.
 *
 * @param retries how failed runs are repeated, or null if a tick runs at most once
 * @param kept the number of past runs to store
 * @param timeLimit how long a run may take, or null for no limit
 */
public record JobSpec(
    String name,
    Ticks ticks,
    RunningWork.Starter starter,
    @Nullable RetryPolicy retries,
    Duration startingDeadline,
    int kept,
    @Nullable Duration timeLimit) {
  private static final int MAX_NAME_LENGTH = 100;

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]{1," + MAX_NAME_LENGTH + "}");

  /** Returns whether an unfinished run is repeated. */
  public boolean reruns() {
    return retries != null;
  }

  /** Returns the number of attempts after which a failed tick is not retried. */
  public int attempts() {
    return retries == null ? 1 : retries.attempts();
  }

  static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  /** Validates and returns a job name. */
  public static String checkName(String name) {
    if (!isName(name)) {
      throw new InvalidArgumentException(
          "job name '"
              + Excerpt.of(name)
              + "' must be 1 to "
              + MAX_NAME_LENGTH
              + " letters, digits, '-' or '_'");
    }
    return name;
  }
}
