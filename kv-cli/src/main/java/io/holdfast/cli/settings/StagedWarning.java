package io.holdfast.cli.settings;

import io.holdfast.cli.support.TerminalText;
import io.holdfast.config.Rollout;
import io.holdfast.config.StagedChange;
import io.holdfast.config.internal.rollout.StagedKeys;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Waiting;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.Predicate;

/** Warns of changes that the instances of a rollout do not see. */
final class StagedWarning {
  private StagedWarning() {}

  /** Warns if the staged change hides a key that a command writes, and returns whether it does. */
  static boolean beforeWrite(PrintWriter err, Bucket bucket, Predicate<String> written)
      throws InterruptedException {
    try {
      StagedChange staged = Rollout.on(bucket).staged().orElse(null);
      return staged != null
          && print(err, bucket, staged, staged.values().keySet().stream().filter(written).toList());
    } catch (InvalidArgumentException malformed) {
      // Instances ignore such a change, and it must not block a repair.
      return false;
    }
  }

  /** Warns if {@code staged} hides changes that were written after it. */
  static void ofNewerChanges(PrintWriter err, Bucket bucket, StagedChange staged)
      throws InterruptedException {
    print(err, bucket, staged, Waiting.on(StagedKeys.read(bucket, staged)).changed());
  }

  private static boolean print(
      PrintWriter err, Bucket bucket, StagedChange staged, List<String> hidden) {
    if (hidden.isEmpty() || !staged.withdrawn().isEmpty()) {
      return false;
    }
    err.println(
        TerminalText.line(
            "holdfast: warning: the change %s hides the stored value of %s from those instances: discard it with 'holdfast config drop %s'"
                .formatted(
                    StageCommand.text(staged.revision(), staged.audience()),
                    String.join(", ", hidden),
                    bucket.name())));
    err.flush();
    return true;
  }
}
