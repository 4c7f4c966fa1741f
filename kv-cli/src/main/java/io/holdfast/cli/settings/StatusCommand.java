package io.holdfast.cli.settings;

import io.holdfast.cli.support.ClientOptions;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.config.StagedChange;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.KeyValueStore;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows which instances run which revision. */
@Command(
    name = "status",
    description = {
      "Show each instance's revision and rejected values.",
      "Lists only views that have an instance name. A crashed instance stays listed for 90 seconds."
    })
final class StatusCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ClientOptions client;

  @Parameters(index = "0", paramLabel = "BUCKET", description = "Name of the bucket.")
  private String bucket;

  @Option(names = "--check", description = "Exit with 1 unless all instances are up to date.")
  private boolean check;

  @Option(names = "--json", description = "Print one JSON object per line.")
  private boolean json;

  @Override
  public Integer call() throws Exception {
    return client.call(this::show);
  }

  private int show(KeyValueStore store) throws InterruptedException {
    Bucket settings = store.bucket(bucket);
    // Read the revision first, so that a concurrent write cannot make instances appear behind.
    var fleet = FleetPrinter.read(store, bucket, settings.status().lastRevision());
    fleet.print(spec.commandLine().getOut(), json);
    StagedChange staged = fleet.report().staged();
    if (staged != null) {
      StagedWarning.ofNewerChanges(spec.commandLine().getErr(), settings, staged);
    }
    return check && !fleet.isUpToDate() ? ExitCode.REFUSED : ExitCode.DONE;
  }
}
