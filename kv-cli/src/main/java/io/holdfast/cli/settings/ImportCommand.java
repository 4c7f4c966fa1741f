package io.holdfast.cli.settings;

import io.holdfast.cli.ExitCode;
import io.holdfast.cli.kv.BucketCommand;
import io.holdfast.config.ConfigDiff;
import io.holdfast.config.ConfigEdit;
import io.holdfast.config.ConfigSnapshot;
import io.holdfast.config.ConfigWriter;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.Names;
import io.holdfast.raft.storage.PlainReason;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the settings of a file in one transaction. */
@Command(
    name = "import",
    mixinStandardHelpOptions = true,
    description = {
      "Import a file's settings in one transaction. Unchanged settings are not rewritten.",
      "Fails if the bucket is modified concurrently, so the printed diff is exact."
    })
final class ImportCommand extends BucketCommand {
  @Mixin private DiffPrinter difference;

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "A .properties, .yaml, .yml or .json file, or - for standard input.")
  private String file;

  @Option(
      names = "--format",
      paramLabel = "FORM",
      converter = SettingsFormat.Converter.class,
      description = "Input format: properties, yaml or json (default: from the file extension).")
  private @Nullable SettingsFormat form;

  @Option(
      names = "--under",
      paramLabel = "PREFIX",
      description = "Prepend this prefix and a dot to each key.")
  private String under = "";

  @Option(
      names = "--replace",
      description = "Delete keys that are not in the file; with --under, only keys under PREFIX.")
  private boolean replace;

  @Option(names = "--dry-run", description = "Only show what would change.")
  private boolean dryRun;

  private final SortedMap<String, String> settings = new TreeMap<>();

  @Override
  protected void check() {
    SettingsFormat written = form == null ? SettingsFormat.of(file) : form;
    if (!under.isEmpty()) {
      Names.checkKey(under);
    }
    written
        .read(file.equals("-") ? "standard input" : file, content())
        .forEach((key, value) -> settings.put(Names.checkKey(prefix() + key), value));
    if (settings.isEmpty()) {
      throw new InvalidArgumentException(file + " has no settings: nothing was changed");
    }
  }

  private String prefix() {
    return under.isEmpty() ? "" : under + ".";
  }

  private String content() {
    if (file.equals("-")) {
      return value(file).utf8();
    }
    try {
      return Files.readString(Path.of(file));
    } catch (CharacterCodingException e) {
      throw new InvalidArgumentException(file + " is not valid UTF-8: convert it first", e);
    } catch (IOException e) {
      throw new InvalidArgumentException("cannot read " + file + ": " + PlainReason.of(e), e);
    }
  }

  @Override
  protected int with(Bucket bucket) throws Exception {
    var writer = ConfigWriter.on(bucket);
    ConfigSnapshot now = writer.now();
    ConfigEdit edit = edit(writer, now);
    ConfigDiff change = edit.preview();
    long revision = dryRun || change.isEmpty() ? now.revision() : edit.commit();
    difference.print(out(), json(), change, revision);
    return ExitCode.DONE;
  }

  private ConfigEdit edit(ConfigWriter writer, ConfigSnapshot now) {
    var edit = writer.edit().onlyAt(now.revision());
    settings.forEach(
        (key, value) -> {
          if (!now.get(key).equals(Optional.of(value))) {
            edit.put(key, value);
          }
        });
    if (replace) {
      now.keys().stream()
          .filter(key -> key.startsWith(prefix()) && !settings.containsKey(key))
          .forEach(edit::delete);
    }
    return edit;
  }
}
