package io.holdfast.cli.settings;

import io.holdfast.cli.kv.BucketCommand;
import io.holdfast.config.ConfigEdit;
import io.holdfast.config.ConfigWriter;
import io.holdfast.config.internal.binding.SecretKeys;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Names;
import java.util.List;
import picocli.CommandLine.Mixin;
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

  @Mixin private MessageOption message;

  /** Returns whether no setting was given. */
  final boolean isEmpty() {
    return written.isEmpty() && unset.isEmpty();
  }

  @Override
  protected void check() {
    for (String assignment : written) {
      if (assignment.indexOf('=') < 1) {
        // It may be a password that a blank has separated from its key.
        boolean secret = written.stream().anyMatch(SecretKeys::containsSecret);
        throw new InvalidArgumentException(
            (secret ? "word " + (written.indexOf(assignment) + 1) : "'" + assignment + "'")
                + " is not a setting: use KEY=VALUE, as in 'limits.parallel=8'");
      }
      Names.checkKey(key(assignment));
    }
    unset.forEach(Names::checkKey);
    if (!message.text().isEmpty() && isEmpty()) {
      throw new InvalidArgumentException(
          "--message describes a change of settings: give it with the settings, or to 'promote'");
    }
  }

  /** Builds an edit from the arguments. */
  final ConfigEdit edit(Bucket bucket) {
    ConfigEdit edit = ConfigWriter.on(bucket).edit().message(message.text());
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

  private static String key(String assignment) {
    return assignment.substring(0, assignment.indexOf('='));
  }
}
