package io.holdfast.cli.cluster.init;

import static io.holdfast.cli.cluster.init.ClusterFiles.quoted;

import io.holdfast.cli.cluster.init.ClusterDirectory.Report;
import io.holdfast.cli.support.DirectoryConverter;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.kv.AlreadyExistsException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The base class of commands that change the files of {@code cluster init}, not a running node. */
abstract class DirectoryCommand implements Callable<Integer> {
  private static final Pattern WATCHES =
      Pattern.compile("(?m)^\\s*watch_files[\\s:=]+(true|yes|on)");

  private static final String RUN = " && holdfast ";

  @Spec private CommandSpec spec;

  @Option(
      names = "--dir",
      required = true,
      paramLabel = "DIR",
      converter = DirectoryConverter.class,
      description = "The directory that 'cluster init' wrote.")
  private Path directory;

  @Option(names = "--json", description = "Print JSON.")
  private boolean json;

  /** Something that the operator does next. */
  record Step(String text, List<String> commands) {
    Step(String text, String... commands) {
      this(text, List.of(commands));
    }
  }

  /** The files to write, by their path in the directory, and what to print afterwards. */
  record Change(String summary, Map<String, String> files, List<Step> next) {}

  /** Returns the command's name and the arguments that determine its change. */
  abstract String request();

  /** Plans the change without writing anything. */
  abstract Change plan(ClusterDirectory cluster) throws IOException, GeneralSecurityException;

  @Override
  public final Integer call() throws IOException, GeneralSecurityException {
    try (var cluster = ClusterDirectory.open(directory)) {
      Report report = cluster.finishPending().orElse(null);
      if (report == null) {
        Change change = plan(cluster);
        report = report(cluster, change);
        cluster.write(change.files(), report);
      } else {
        PrintWriter err = spec.commandLine().getErr();
        err.println("holdfast: finished an interrupted change: cluster " + report.request());
        if (!report.request().equals(request())) {
          // Its steps come first: --finish, for one, would remove a password that is still in use.
          err.print(report.text());
          throw new AlreadyExistsException(
              "'cluster %s' was not run: take the steps above, and then repeat it"
                  .formatted(request()));
        }
      }
      PrintWriter out = spec.commandLine().getOut();
      out.print(json ? report.json() : report.text());
      out.flush();
    }
    return ExitCode.DONE;
  }

  /** Returns how the nodes get the changed files. */
  static Step deliver(ClusterDirectory cluster) throws IOException {
    boolean watch = true;
    for (String folder : cluster.folders()) {
      watch &= WATCHES.matcher(cluster.read(folder + "/holdfast.conf")).find();
    }
    String reload =
        watch
            ? "The nodes reload them by themselves"
            : "Then send SIGHUP to each node, because 'watch_files: true' is not set";
    if (!cluster.isKubernetes()) {
      return new Step(
          "Copy each node's changed files to its host, unless it runs here. " + reload + ".");
    }
    String kubectl = kubectl(cluster);
    return new Step(
        "Update the Secret, whose files reach the pods within about two minutes. " + reload + ":",
        "%s create secret generic holdfast --from-file=%s --dry-run=client -o yaml | %s replace -f -"
            .formatted(kubectl, quoted(cluster.path("server")), kubectl));
  }

  private static String kubectl(ClusterDirectory cluster) throws IOException {
    return "kubectl -n "
        + quoted(cluster.url().replaceFirst(".*holdfast\\.([a-z0-9-]+)\\.svc.*", "$1"));
  }

  /**
   * Adapts a command of {@link #as} to a machine on which the names of Kubernetes do not resolve.
   */
  static String forwarded(String kubectl, String command) {
    return "# Outside Kubernetes, keep this running in another terminal: %s port-forward holdfast-0 4222%n%s"
        .formatted(
            kubectl, command.replace(RUN, " && HOLDFAST_URL=tls://localhost:4222 holdfast "));
  }

  /** Returns a command line that runs {@code holdfast} with the login of {@code user}. */
  static String as(ClusterDirectory cluster, String user, String arguments) {
    return ". " + quoted(cluster.path(user + ".env")) + RUN + arguments;
  }

  private Report report(ClusterDirectory cluster, Change change) throws IOException {
    var files = new TreeSet<>(change.files().keySet());
    files.removeIf(file -> "".equals(change.files().get(file)));
    var fields = new Fields();
    fields.put("directory", directory.toString());
    fields.put("files", List.copyOf(files));
    fields.put("next", change.next().stream().flatMap(step -> step.commands().stream()).toList());
    var text =
        new StringBuilder(
            "%s%nWrote %s in %s.%n"
                .formatted(
                    change.summary(),
                    files.isEmpty() ? "nothing new" : String.join(", ", files),
                    directory));
    for (int i = 0; i < change.next().size(); i++) {
      Step step = change.next().get(i);
      text.append("%n%s. %s%n".formatted(i + 1, step.text()));
      for (String command : step.commands()) {
        boolean internal =
            command.contains(RUN) && cluster.isKubernetes() && cluster.url().contains(".svc:");
        String shown = internal ? forwarded(kubectl(cluster), command) : command;
        shown.lines().forEach(line -> text.append("     %s%n".formatted(line)));
      }
    }
    return new Report(request(), text.toString(), Json.line(fields) + System.lineSeparator());
  }
}
