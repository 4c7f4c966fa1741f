package io.holdfast.cli.settings;

import io.holdfast.cli.kv.BucketCommand;
import io.holdfast.config.ConfigEdit;
import io.holdfast.config.ConfigWriter;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Names;
import java.util.HashSet;
import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The base class of commands that take settings to write or delete. */
abstract class ChangeCommand extends BucketCommand {
  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "KEY=VALUE",
      description = "Setting to write. The value starts after the first '='.")
  private List<String> written = List.of();

  @Option(names = "--unset", paramLabel = "KEY", description = "Delete this key; may be repeated.")
  private List<String> unset = List.of();

  /** Returns whether no setting was given. */
  final boolean isEmpty() {
    return written.isEmpty() && unset.isEmpty();
  }

  @Override
  protected void check() {
    for (String assignment : written) {
      if (assignment.indexOf('=') < 1) {
        throw new InvalidArgumentException(
            "'" + assignment + "' is not a setting: use KEY=VALUE, as in 'limits.parallel=8'");
      }
      Names.checkKey(key(assignment));
    }
    unset.forEach(Names::checkKey);
  }

  /** Builds an edit from the arguments. */
  final ConfigEdit edit(Bucket bucket) {
    ConfigEdit edit = ConfigWriter.on(bucket).edit();
    for (String assignment : written) {
      edit.put(key(assignment), assignment.substring(assignment.indexOf('=') + 1));
    }
    unset.forEach(edit::delete);
    return edit;
  }

  /** Returns whether the arguments write or delete {@code key}. */
  final boolean changes(String key) {
    return unset.contains(key) || written.stream().anyMatch(each -> key(each).equals(key));
  }

  /**
   * Returns an action that names the stored keys that hide the written settings or mix with them.
   * The keys are read now, so that a failed read cannot follow a successful write.
   */
  final Runnable overlapNote(Bucket bucket) throws InterruptedException {
    List<String> keys = written.stream().map(ChangeCommand::key).toList();
    if (keys.isEmpty()) {
      return () -> {};
    }
    var kept = new HashSet<>(bucket.keys().items());
    keys.forEach(kept::remove);
    unset.forEach(kept::remove);
    return () -> OverlapNote.ofArguments(keys).print(err(), kept.stream());
  }

  private static String key(String assignment) {
    return assignment.substring(0, assignment.indexOf('='));
  }
}
