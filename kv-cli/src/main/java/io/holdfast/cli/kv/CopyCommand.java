package io.holdfast.cli.kv;

import io.holdfast.cli.admin.ProgressBar;
import io.holdfast.cli.support.ClientOptions;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.Names;
import io.holdfast.kv.internal.LockLayout;
import io.holdfast.net.remote.internal.BucketCopy;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Copies a bucket to another server. */
@Command(
    name = "copy",
    description = {
      "Copy a bucket with its history and settings between NATS and Holdfast servers.",
      "A Holdfast target keeps the revisions. Stop the source's writers first.",
      "Exits with 1 if the source changes, or the copy lacks entries that have not expired."
    },
    footer = {
      "%n--url and the login options apply to the source. For the target, set the same",
      "variables with the prefix HOLDFAST_TO_, such as HOLDFAST_TO_USER."
    })
final class CopyCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;
  @Mixin private ClientOptions client;

  @Parameters(index = "0", paramLabel = "BUCKET", description = "Name of the bucket to copy.")
  private String name;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "NEW_NAME",
      description = "Name of the copy (default: the same).")
  private @Nullable String newName;

  @Option(
      names = "--to",
      required = true,
      paramLabel = "URL",
      description = "URL of the target server.")
  private String url = "";

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  @Override
  public Integer call() throws Exception {
    String target = Names.checkBucket(newName == null ? name : newName);
    return client.call(from ->
        client
            .forOtherServer(url, "HOLDFAST_TO_")
            .call(to -> report(target, copy(from, to, target))));
  }

  private BucketCopy.Result copy(KeyValueStore from, KeyValueStore to, String target)
      throws InterruptedException {
    Bucket source = from.bucket(name);
    BucketStatus status = source.status();
    long total = status.entries();
    if (LockLayout.isCreatedByClient(status.config())) {
      warn(
          "bucket "
              + name
              + " stores locks, and their fencing tokens do not carry over: the copy may grant lower ones."
              + " Stop its clients and reset the last token in each fenced resource, or move a Holdfast"
              + " store with 'holdfast backup' and 'restore'");
    }
    var started = new AtomicBoolean();
    try (var bar = new ProgressBar("Copying " + name, spec.commandLine().getErr())) {
      return new BucketCopy(from, to)
          .run(
              source,
              target,
              done -> {
                started.set(true);
                bar.update(done, total);
              });
    } catch (HoldfastException e) {
      if (started.get()) {
        warn(incomplete(target));
      }
      throw e;
    }
  }

  private int report(String target, BucketCopy.Result result) {
    result.warnings().forEach(this::warn);
    if (!result.gaps().isEmpty()) {
      String gaps = String.join("; ", result.gaps());
      String problem = incomplete(target) + "; " + gaps;
      spec.commandLine()
          .getErr()
          .println(json ? Json.error(problem, ExitCode.REFUSED) : "holdfast: " + problem);
      return ExitCode.REFUSED;
    }
    var fields = new Fields();
    fields.put("bucket", target);
    fields.put("entries", result.entries());
    fields.put("last_revision", result.lastRevision());
    fields.put("revisions_kept", result.revisionsKept());
    spec.commandLine()
        .getOut()
        .println(
            json
                ? Json.line(fields)
                : "copied "
                    + result.entries()
                    + " entries to bucket "
                    + target
                    + (result.revisionsKept() ? ", with their revisions" : ", with new revisions"));
    return ExitCode.DONE;
  }

  private static String incomplete(String target) {
    return "bucket " + target + " on the target is incomplete: remove it before copying again";
  }

  private void warn(String text) {
    spec.commandLine().getErr().println("holdfast: " + TerminalText.line(text));
  }
}
