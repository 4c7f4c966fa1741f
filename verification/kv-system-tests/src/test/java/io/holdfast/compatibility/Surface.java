package io.holdfast.compatibility;

import com.fasterxml.jackson.jr.ob.JSON;
import io.holdfast.cli.Holdfast;
import io.holdfast.cli.bench.load.Workload;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Lists the names that scripts and dashboards rely on, by exercising the build on the class path.
 * The probes also run on the latest release, so they must use only its API.
 */
public final class Surface {
  private final Set<String> lines = new TreeSet<>();

  private Surface() {}

  /** Takes a scratch directory and the file to write. */
  public static void main(String[] args) {
    try {
      Path directory = Path.of(args[0]);
      var surface = new Surface();
      surface.addCommand("holdfast", new CommandLine(Holdfast.class));
      for (Workload workload : Workload.values()) {
        surface.add("workload " + workload.word());
      }
      surface.addSpringProperties();
      ConfigKeyProbe.run(surface, directory);
      MonitoringProbe.run(surface, directory);
      AgentProbe.run(surface);
      new CommandProbe(surface, directory).run();
      Files.write(Path.of(args[1]), surface.lines);
      System.exit(0);
    } catch (Exception | Error e) {
      LoggerFactory.getLogger(Surface.class).error("The probe failed", e);
      System.exit(1);
    }
  }

  void add(String line) {
    lines.add(line);
  }

  /** Adds the path and type of every field, nested ones included. */
  void addJson(String source, String json) throws IOException {
    addFields("json " + source + " ", JSON.std.anyFrom(json));
  }

  private void addFields(String path, Object value) {
    if (value instanceof Map<?, ?> object) {
      add(path + "{}");
      object.forEach((name, field) -> addFields(path + "." + name, field));
    } else if (value instanceof List<?> array) {
      add(path + "[]");
      array.forEach(item -> addFields(path + "[]", item));
    } else if (value != null) {
      add(
          path
              + (value instanceof Number
                  ? " number"
                  : value instanceof Boolean ? " boolean" : " string"));
    }
  }

  private void addCommand(String name, CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    add("command " + name);
    for (OptionSpec option : spec.options()) {
      for (String flag : option.names()) {
        add("flag " + name + " " + flag + (option.arity().min() > 0 ? " VALUE" : ""));
      }
    }
    spec.positionalParameters().forEach(each -> add("argument " + name + " " + each.index().min()));
    command
        .getSubcommands()
        .forEach((word, subcommand) -> {
          if (!subcommand.getCommandSpec().usageMessage().hidden()) {
            addCommand(name + " " + word, subcommand);
          }
        });
  }

  /** Reads the metadata that the starter's build generates from its properties class. */
  private void addSpringProperties() throws IOException {
    String name = "META-INF/spring-configuration-metadata.json";
    for (URL file : Collections.list(ClassLoader.getSystemResources(name))) {
      for (Object each : (List<?>) JSON.std.mapFrom(file).get("properties")) {
        var property = (Map<?, ?>) each;
        String line = "property " + property.get("name") + " ";
        add(line + property.get("type"));
        if (property.containsKey("defaultValue")) {
          add(line + "= " + property.get("defaultValue"));
        }
      }
    }
  }
}
