package io.holdfast.cli.settings;

import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.config.ConfigChange;
import io.holdfast.config.ConfigDiff;
import java.io.PrintWriter;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Prints a configuration diff as text or JSON. Secrets are masked unless requested. */
final class DiffPrinter {
  private static final String HIDDEN = "(hidden)";

  @Option(names = "--show-secrets", description = "Show values that look like secrets.")
  private boolean showSecrets;

  /** Prints {@code diff} and the revision at which it applies. */
  void print(PrintWriter out, boolean json, ConfigDiff diff, long revision) {
    String end = diff.isEmpty() ? "no changes" : "at revision " + revision;
    print(out, json, diff, revision, end);
  }

  /** Prints a change that may consist only of a new order of the keys. */
  void print(PrintWriter out, boolean json, ConfigDiff diff, long revision, boolean reordered) {
    if (reordered) {
      print(out, json, diff, revision, "with a new order of the keys, at revision " + revision);
    } else {
      print(out, json, diff, revision);
    }
  }

  /** Prints {@code diff}, with {@code end} as the last line of text output. */
  void print(PrintWriter out, boolean json, ConfigDiff diff, long revision, String end) {
    print(out, json, diff, revision, end, Map.of());
  }

  /** Also adds {@code more} fields to JSON output. */
  void print(
      PrintWriter out,
      boolean json,
      ConfigDiff diff,
      long revision,
      String end,
      Map<String, String> more) {
    if (json) {
      var fields = Fields.of("revision", revision);
      fields.putAll(more);
      out.println(
          Json.line(fields.and("changes", diff.changes().stream().map(this::fields).toList())));
    } else {
      diff.changes().forEach(change -> out.println(text(change)));
      out.println(TerminalText.line(end));
    }
    out.flush();
  }

  private String text(ConfigChange change) {
    String key = change.key();
    Optional<String> before = change.before().map(value -> shown(change, value));
    Optional<String> after = change.after().map(value -> shown(change, value));
    String text =
        before.isEmpty()
            ? "+ " + key + " = " + after.orElseThrow()
            : after.isEmpty()
                ? "- " + key + " = " + before.get()
                : "~ " + key + " = " + before.get() + " -> " + after.get();
    return TerminalText.line(text);
  }

  private Map<String, Object> fields(ConfigChange change) {
    var fields = Fields.of("key", change.key());
    change.before().ifPresent(value -> fields.put("before", shown(change, value)));
    change.after().ifPresent(value -> fields.put("after", shown(change, value)));
    return fields;
  }

  private String shown(ConfigChange change, String value) {
    return showSecrets || !change.isSecret() ? value : HIDDEN;
  }
}
