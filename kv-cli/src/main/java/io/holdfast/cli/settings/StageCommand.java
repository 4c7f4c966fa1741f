package io.holdfast.cli.settings;

import io.holdfast.cli.support.ExitCode;
import io.holdfast.config.Audience;
import io.holdfast.config.ConfigDiff;
import io.holdfast.config.ConfigEdit;
import io.holdfast.config.ConfigWriter;
import io.holdfast.config.Rollout;
import io.holdfast.config.StagedChange;
import io.holdfast.kv.Bucket;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Stages a change for some instances, or changes the audience of the staged change. */
@Command(
    name = "stage",
    description = {
      "Change settings for some instances first; then 'promote' the change to all, or 'drop' it.",
      "Without settings, updates the audience of the staged change. Raising the"
          + " percentage only adds instances."
    })
final class StageCommand extends ChangeCommand {
  private static final Audience EVERYONE = Audience.percent(100);

  @Mixin private DiffPrinter difference;

  @Option(
      names = "--percent",
      paramLabel = "N",
      description =
          "Approximate percentage of instances that see the change, 0 to 100 (default: 100).")
  private @Nullable Integer percent;

  @Option(
      names = "--label",
      paramLabel = "NAME=VALUE",
      description = "Select only instances with this label; may be repeated.")
  private @Nullable Map<String, String> labels;

  @Option(
      names = "--most-refusals",
      paramLabel = "N",
      description = "Withdraw the change if more than this many instances reject it.")
  private @Nullable Integer maxRejections;

  @Override
  protected void check() {
    audience(EVERYONE);
    super.check();
  }

  /** Returns {@code before} with the given options applied. */
  private Audience audience(Audience before) {
    return new Audience(
        percent == null ? before.percent() : percent,
        labels == null ? before.labels() : new TreeMap<>(labels),
        maxRejections == null ? before.maxRejections() : maxRejections);
  }

  @Override
  protected int with(Bucket bucket) throws Exception {
    var rollout = Rollout.on(bucket);
    if (isEmpty()) {
      Audience before = rollout.staged().map(StagedChange::audience).orElse(EVERYONE);
      StagedChange shown = rollout.updateAudience(audience(before));
      StagedWarning.ofNewerChanges(err(), bucket, shown);
      print(shown.changes(ConfigWriter.on(bucket).snapshot()), shown.revision(), shown.audience());
    } else {
      ConfigEdit edit = edit(bucket);
      ConfigDiff change = edit.preview();
      Audience audience = audience(EVERYONE);
      long revision = rollout.stage(edit, audience);
      print(change, revision, audience);
    }
    return ExitCode.DONE;
  }

  private void print(ConfigDiff change, long revision, Audience audience) {
    String next =
        (": apply it everywhere with 'holdfast config promote %1$s', or discard it with"
                + " 'holdfast config drop %1$s'")
            .formatted(bucketName());
    difference.print(out(), json(), change, revision, text(revision, audience) + next);
  }

  /** Describes a staged change's revision and audience. */
  static String text(long revision, Audience audience) {
    var who = new StringJoiner(" ").add(audience.percent() + " %");
    audience.labels().forEach((name, value) -> who.add(name + "=" + value));
    return "staged at revision " + revision + " for " + who;
  }
}
