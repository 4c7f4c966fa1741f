package io.holdfast.cli.cluster;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST;

import io.holdfast.cli.cluster.init.AddAppCommand;
import io.holdfast.cli.cluster.init.AddNodeCommand;
import io.holdfast.cli.cluster.init.InitCommand;
import io.holdfast.cli.cluster.init.PasswordCommand;
import io.holdfast.cli.cluster.init.RenewCommand;
import io.holdfast.cli.cluster.init.ReplaceCaCommand;
import io.holdfast.cli.cluster.local.KillCommand;
import io.holdfast.cli.cluster.local.RestartCommand;
import io.holdfast.cli.cluster.local.StartCommand;
import io.holdfast.cli.cluster.local.StopCommand;
import io.holdfast.cli.support.CommandGroup;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/** Shows and changes a cluster. */
@Command(
    name = "cluster",
    description = "Set up a secured cluster, change a cluster's members, or run a trial cluster.",
    modelTransformer = ClusterCommand.GroupedHelp.class,
    commandListHeading = "",
    subcommands = {
      InitCommand.class,
      RenewCommand.class,
      ReplaceCaCommand.class,
      AddAppCommand.class,
      PasswordCommand.class,
      AddNodeCommand.class,
      StatusCommand.class,
      AddCommand.class,
      HealCommand.class,
      RemoveCommand.class,
      TransferCommand.class,
      StartCommand.class,
      StopCommand.class,
      RestartCommand.class,
      KillCommand.class,
    })
public final class ClusterCommand extends CommandGroup {

  private ClusterCommand() {}

  /** Lists the commands under a heading for each purpose. */
  static final class GroupedHelp implements CommandLine.IModelTransformer {
    /** The headings, by the first command of their group. */
    private static final Map<String, String> HEADINGS =
        Map.of(
            "init", "Files of a secured cluster (--dir is the directory that 'init' writes):",
            "status", "Members of a running cluster (--url is any of its nodes):",
            "start", "A trial cluster on this machine (--dir holds its data and logs):");

    @Override
    public CommandSpec transform(CommandSpec spec) {
      spec.usageMessage().sectionMap().put(SECTION_KEY_COMMAND_LIST, GroupedHelp::list);
      return spec;
    }

    private static String list(CommandLine.Help help) {
      String list = help.commandList();
      for (var each : HEADINGS.entrySet()) {
        String heading = "%n%s%n".formatted(each.getValue());
        // A name may be wrapped in the escape codes for bold text.
        list = list.replaceFirst("(?m)^  (\\e\\[\\d+m)*" + each.getKey() + "\\b", heading + "$0");
      }
      return list;
    }
  }
}
