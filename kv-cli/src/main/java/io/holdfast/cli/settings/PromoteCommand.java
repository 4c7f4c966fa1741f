package io.holdfast.cli.settings;

import io.holdfast.cli.support.ClientOptions;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.config.ConfigDiff;
import io.holdfast.config.ConfigWriter;
import io.holdfast.config.Fleet;
import io.holdfast.config.Rollout;
import io.holdfast.kv.KeyValueStore;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Applies the staged change to all instances. */
@Command(
    name = "promote",
    description = {
      "Apply the staged change to all instances in one transaction.",
      "Fails if an instance rejects a staged value, or a staged key has a newer change."
    })
final class PromoteCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ClientOptions client;
  @Mixin private DiffPrinter difference;
  @Mixin private MessageOption message;

  @Parameters(index = "0", paramLabel = "BUCKET", description = "Name of the bucket.")
  private String bucket;

  @Option(
      names = "--force",
      description = "Promote even if instances reject the change, or it undoes a newer one.")
  private boolean force;

  @Option(names = "--json", description = "Print one JSON object per line.")
  private boolean json;

  @Override
  public Integer call() throws Exception {
    return client.call(this::promote);
  }

  private int promote(KeyValueStore store) throws InterruptedException {
    var settings = store.bucket(bucket);
    var rollout = Rollout.on(settings).withMessage(message.text());
    var staged = rollout.staged();
    var now = ConfigWriter.on(settings).snapshot();
    long revision = force ? rollout.forcePromote() : rollout.promote(Fleet.of(store, bucket));
    ConfigDiff change = staged.orElseThrow().changes(now);
    difference.print(spec.commandLine().getOut(), json, change, revision);
    return ExitCode.DONE;
  }
}
