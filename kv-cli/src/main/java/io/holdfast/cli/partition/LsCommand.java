package io.holdfast.cli.partition;

import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.console.internal.inspect.Problems;
import io.holdfast.election.Partitions.Owner;
import io.holdfast.election.internal.partition.PartitionReport;
import io.holdfast.election.internal.partition.Trouble;
import io.holdfast.kv.KeyValueStore;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Lists partitions and their owners. */
@Command(
    name = "ls",
    aliases = "list",
    description = "List the partitions with their owners, fencing tokens and problems.")
final class LsCommand extends SetCommand {
  @Parameters(paramLabel = "SET", arity = "0..1", description = "The set (default: all).")
  private @Nullable String name;

  @Override
  protected void with(KeyValueStore store) throws InterruptedException {
    for (PartitionReport set : name == null ? sets(store) : named(store, name)) {
      set.partitions().forEach(partition -> print(set, partition));
    }
  }

  private void print(PartitionReport set, PartitionReport.Row partition) {
    var fields = new Fields();
    fields.put("bucket", set.bucket());
    fields.put("set", set.set());
    fields.put("partition", partition.name());
    fields.put("state", partition.state().id());
    fields.put("assignee", partition.assignee());
    var line =
        new StringBuilder(set.set() + "/" + partition.name() + "  " + partition.state().id());
    Owner owner = partition.owner();
    if (owner != null) {
      fields.put("member", owner.member());
      fields.put("owner", owner.label());
      fields.put("token", owner.token().toString());
      line.append("  %s (%s)  token %s".formatted(owner.member(), owner.label(), owner.token()));
    }
    if (partition.state() != PartitionReport.State.OWNED && !partition.assignee().isEmpty()) {
      line.append("  assigned to ").append(partition.assignee());
    }
    Trouble trouble = partition.trouble();
    if (trouble != null) {
      String reason = Problems.message(trouble.reason());
      fields.put("problem", trouble.cause().id());
      fields.put("reason", reason);
      line.append("  ").append(trouble.cause().id()).append(": ").append(reason);
    }
    print(TerminalText.line(line.toString()), fields);
  }
}
