package io.holdfast.cli.held;

import io.holdfast.cli.held.StoreBuckets.Coverage;
import io.holdfast.cli.support.ClientOptions;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Json;
import io.holdfast.kv.KeyValueStore;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The base class of commands that search all buckets for one recipe. */
public abstract class SearchingCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ClientOptions client;

  @Option(names = "--json", description = "Print one JSON object per line.")
  private boolean json;

  @Override
  public final Integer call() throws Exception {
    return client.call(store -> {
      with(store);
      spec.commandLine().getOut().flush();
      return ExitCode.DONE;
    });
  }

  /** Runs the command. */
  protected abstract void with(KeyValueStore store) throws InterruptedException;

  /**
   * Returns the buckets that this user can find, or empty if there is none. Warns if the user may
   * not list buckets.
   */
  protected final Optional<StoreBuckets> search(KeyValueStore store, String defaultBucket)
      throws InterruptedException {
    List<String> usual = StoreBuckets.usualNames(defaultBucket, client);
    var buckets = StoreBuckets.all(store, usual);
    if (buckets.coverage() != Coverage.ALL) {
      warn(StoreBuckets.cannotList(usual));
    }
    return Optional.of(buckets).filter(found -> found.coverage() != Coverage.NONE);
  }

  /** Returns a recipe's default bucket for this login. */
  protected final String defaultBucket(String ofRecipe) {
    return client.defaultBucket(ofRecipe);
  }

  /** Prints a warning on standard error, unless JSON output was requested. */
  protected final void warn(String text) {
    if (!json) {
      spec.commandLine().getErr().println("holdfast: " + text);
    }
  }

  /** Prints {@code text}, or {@code fields} if JSON output was requested. */
  protected final void print(String text, Map<String, ?> fields) {
    spec.commandLine().getOut().println(json ? Json.line(fields) : text);
  }
}
