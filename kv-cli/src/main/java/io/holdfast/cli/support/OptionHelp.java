package io.holdfast.cli.support;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Lists the connection options in a command's help under their own heading. */
public final class OptionHelp implements IHelpSectionRenderer {
  private OptionHelp() {}

  /** Applies to {@code line} and its subcommands. */
  public static void install(CommandLine line) {
    var sections = line.getHelpSectionMap();
    sections.put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, new OptionHelp());
    line.setHelpSectionMap(sections);
  }

  @Override
  public String render(Help help) {
    List<OptionSpec> connection = connectionOptions(help.commandSpec());
    if (connection.isEmpty()) {
      return help.optionList();
    }
    Map<Boolean, List<OptionSpec>> options =
        help.commandSpec().options().stream()
            .filter(option -> !option.hidden() && option.group() == null)
            .collect(Collectors.partitioningBy(connection::contains));
    return help.optionListExcludingGroups(options.getOrDefault(false, List.of()))
        + help.optionListGroupSections()
        + help.createHeading("%nConnection options:%n")
        + help.optionListExcludingGroups(options.getOrDefault(true, List.of()));
  }

  private static List<OptionSpec> connectionOptions(CommandSpec command) {
    return command.userObject() instanceof ClientOptions
        ? command.options()
        : command.mixins().values().stream()
            .flatMap(mixin -> connectionOptions(mixin).stream())
            .toList();
  }
}
