package io.holdfast.cli.kv;

import io.holdfast.cli.support.ClientOptions;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.cli.support.Table;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.KeyValueStore;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Lists buckets, or the keys of one. */
@Command(
    name = "ls",
    aliases = {"list", "keys"},
    description = "List buckets, or the keys of one bucket.")
final class LsCommand implements Callable<Integer> {
  private static final Table BUCKETS = new Table(" ", 32, 8, 4, 10, 6);
  @Spec private CommandSpec spec;
  @Mixin private ClientOptions client;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "BUCKET",
      description = "List this bucket's keys.")
  private @Nullable String bucket;

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "FILTER",
      description = "Key filter: '*' matches one token, a final '>' matches the rest.")
  private String[] filters = {};

  @Option(names = "--json", description = "Print one JSON object per line.")
  private boolean json;

  @Override
  public Integer call() throws Exception {
    Filters.check(List.of(filters));
    return client.call(store -> bucket == null ? buckets(store) : keys(store, bucket));
  }

  private int buckets(KeyValueStore store) throws InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    for (BucketStatus status : store.buckets()) {
      if (json) {
        out.println(
            Json.line(
                Fields.of("bucket", status.config().name())
                    .and("keys", status.keys())
                    .and("entries", status.entries())
                    .and("bytes", status.bytes())
                    .and("history", status.config().history())
                    .and("last_revision", status.lastRevision())));
      } else {
        out.println(
            BUCKETS.row(
                status.config().name(),
                status.keys(),
                "keys",
                status.bytes(),
                "bytes",
                "revision " + status.lastRevision()));
      }
    }
    out.flush();
    return ExitCode.DONE;
  }

  private int keys(KeyValueStore store, String name) throws InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    for (String key : new ListingGuard(json).await(store.bucket(name).keysAsync(filters)).items()) {
      out.println(json ? Json.line(Map.of("key", key)) : TerminalText.shown(key));
    }
    out.flush();
    return ExitCode.DONE;
  }
}
