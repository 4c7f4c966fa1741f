package io.holdfast.cli.settings;

import io.holdfast.cli.kv.BucketCommand;
import io.holdfast.cli.kv.Filters;
import io.holdfast.cli.settings.format.SettingsFormat;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.cli.support.Utf8;
import io.holdfast.config.ConfigSnapshot;
import io.holdfast.config.ConfigWriter;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.watch.KeyFilter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints the current settings, or those at an earlier revision. */
@Command(
    name = "get",
    aliases = "export",
    description = {
      "Print a consistent snapshot of the settings, including secrets.",
      "The output can be read by 'holdfast config import'."
    })
final class GetCommand extends BucketCommand {
  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "FILTER",
      description = "Key filter: '*' matches one token, a final '>' matches the rest.")
  private List<String> filters = List.of(">");

  @Option(
      names = "--format",
      paramLabel = "FORM",
      converter = SettingsFormat.Converter.class,
      description = "Output format: properties (default), yaml, json or env.")
  private SettingsFormat form = SettingsFormat.PROPERTIES;

  @Option(
      names = "--at",
      paramLabel = "REVISION",
      description = "Print the settings at this revision, if it is still in the history.")
  private @Nullable Long revision;

  @Override
  protected void check() {
    Filters.check(filters);
  }

  @Override
  protected int with(Bucket bucket) throws Exception {
    var reader = ConfigWriter.on(bucket);
    ConfigSnapshot found = revision == null ? reader.snapshot() : reader.at(revision);
    Map<String, String> settings = text(found, KeyFilter.of(filters));
    if (settings.isEmpty()) {
      throw new NotFoundException(
          "bucket '"
              + bucketName()
              + "' has no key that matches '"
              + String.join("' or '", filters)
              + "' at revision "
              + found.revision());
    }
    if (json()) {
      var fields = new Fields();
      fields.put("bucket", bucketName());
      fields.put("revision", found.revision());
      fields.put("values", settings);
      out().println(Json.line(fields));
    } else {
      String text = form.write(settings);
      out().print(TerminalText.isShown() ? TerminalText.lines(text) : text);
    }
    out().flush();
    return ExitCode.DONE;
  }

  private Map<String, String> text(ConfigSnapshot from, KeyFilter keys) {
    var settings = new LinkedHashMap<String, String>();
    for (String key : from.orderedKeys()) {
      if (keys.matches(key)) {
        settings.put(key, text(from, key));
      }
    }
    return settings;
  }

  private String text(ConfigSnapshot from, String key) {
    var value = from.bytes(key).orElseThrow();
    if (!Utf8.isValid(value.toArray())) {
      throw new InvalidArgumentException(
          "the value of '"
              + key
              + "' is not text: exclude it with a filter, or use 'holdfast kv get "
              + bucketName()
              + " "
              + key
              + "'");
    }
    return value.utf8();
  }
}
