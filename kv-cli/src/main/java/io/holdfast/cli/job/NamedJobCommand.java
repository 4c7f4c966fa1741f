package io.holdfast.cli.job;

import io.holdfast.cli.TerminalText;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Parameters;

/** The base class of commands that take a job name. */
abstract class NamedJobCommand extends FleetCommand {
  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the job.")
  private String name;

  final String name() {
    return name;
  }

  /** Prints a confirmation as text or JSON. */
  final void printDone(String text, String field, boolean value) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("job", name);
    fields.put(field, value);
    print("job '" + TerminalText.shown(name) + "' " + text, fields);
  }
}
