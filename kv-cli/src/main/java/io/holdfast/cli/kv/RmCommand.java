package io.holdfast.cli.kv;

import io.holdfast.cli.support.ClientOptions;
import io.holdfast.cli.support.Confirmation;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.UnauthorisedException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Removes a bucket with everything in it. */
@Command(name = "rm", description = "Remove a bucket with everything in it.")
final class RmCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ClientOptions client;
  @Mixin private Confirmation confirmation = new Confirmation();

  @Parameters(index = "0", paramLabel = "BUCKET", description = "Name of the bucket.")
  private String name;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Override
  public Integer call() throws Exception {
    return client.call(store -> {
      if (confirmation.isNeeded()) {
        confirmation.ask("Remove bucket '" + name + "' with " + contents(store) + "?");
      }
      if (!store.deleteBucket(name)) {
        throw new NotFoundException("bucket '" + name + "' does not exist");
      }
      if (json) {
        var fields = Fields.of("bucket", name).and("removed", true);
        spec.commandLine().getOut().println(Json.line(fields));
      }
      return ExitCode.DONE;
    });
  }

  private String contents(KeyValueStore store) throws InterruptedException {
    try {
      long keys = store.bucket(name).status().keys();
      return keys + (keys == 1 ? " key" : " keys");
    } catch (NotFoundException e) {
      throw new NotFoundException("bucket '" + name + "' does not exist", e);
    } catch (UnauthorisedException e) {
      return "all its keys";
    }
  }
}
