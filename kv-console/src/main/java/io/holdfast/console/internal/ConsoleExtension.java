package io.holdfast.console.internal;

import io.holdfast.console.internal.inspect.Problems;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.Waiting;
import io.holdfast.kv.internal.thread.DaemonThreads;
import io.holdfast.net.server.internal.http.Answer;
import io.holdfast.net.server.internal.http.Page;
import io.holdfast.node.internal.HttpExtension;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** Serves the console's files, and runs its views for authenticated users. */
public final class ConsoleExtension implements HttpExtension {
  private static final List<String> FILES =
      List.of(
          "app.js",
          "cluster.js",
          "config.js",
          "console.css",
          "diff.js",
          "dom.js",
          "groups.js",
          "icon.svg",
          "jobs.js",
          "partitions.js",
          "keys.js",
          "leases.js",
          "locks.js",
          "problems.js");
  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html", "js", "text/javascript", "css", "text/css", "svg", "image/svg+xml");
  private static final int MAX_QUEUED_VIEWS = 16;
  private static final int LEADER_TIMEOUT_SECONDS = 3;

  /** One thread, so that any number of browsers can use at most one processor. */
  private final ExecutorService worker =
      new ThreadPoolExecutor(
          0,
          1,
          1,
          TimeUnit.MINUTES,
          new ArrayBlockingQueue<>(MAX_QUEUED_VIEWS),
          DaemonThreads.named("holdfast-console"));

  private final List<Runnable> onClose = new ArrayList<>();
  private final InstantSource clock;

  public ConsoleExtension() {
    this(InstantSource.system());
  }

  /** Creates a console that judges the age of holds and ticks by {@code clock}. */
  public ConsoleExtension(InstantSource clock) {
    this.clock = clock;
  }

  /** Renders stored data on the worker thread. */
  private interface View<T> {
    T render(Query query) throws InterruptedException;
  }

  @Override
  public Map<String, Page> start(Node node) {
    var traffic = new TrafficHistory(node.meters());
    onClose.add(traffic::close);
    onClose.add(new LockGauges(node.store().view(), node.meters())::close);

    onClose.add(
        new ProblemGauges(
                () -> problems(node, Query.ofEverything(node.store())),
                System::nanoTime,
                node.meters())
            ::close);
    var pages = new HashMap<String, Page>();
    pages.put("/ui", file(node, "index.html"));
    pages.put("/ui/", file(node, "index.html"));
    FILES.forEach(name -> pages.put("/ui/" + name, file(node, name)));
    pages.put("/ui/api/cluster", authenticated(node, new ClusterView(node, traffic)::render));
    pages.put(
        "/ui/api/problems",
        authenticated(node, query -> problems(node, query).thenApply(ProblemsView::json)));
    Map.<String, View<Bytes>>ofEntries(
            Map.entry("buckets", KeyViews::buckets),
            Map.entry("keys", new KeyViews()::keys),
            Map.entry("key", KeyViews::history),
            Map.entry("locks", LockViews::all),
            Map.entry("lock", LockViews::one),
            Map.entry("leases", LeasesView::render),
            Map.entry("groups", GroupsView::all),
            Map.entry("group", GroupsView::one),
            Map.entry("partitions", PartitionsView::all),
            Map.entry("jobs", JobsView::all),
            Map.entry("job", JobsView::one),
            Map.entry("config", FleetView::render))
        .forEach((name, view) ->
            pages.put(
                "/ui/api/" + name, authenticated(node, query -> whenCurrent(node, view, query))));
    return pages;
  }

  private static Page guarded(Node node, Page page) {
    return request ->
        node.access()
            .rejection(request)
            .map(why -> reply(403, why))
            .orElseGet(() -> page.answer(request));
  }

  private static Page file(Node node, String name) {
    String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1)) + "; charset=utf-8";
    return guarded(
        node,
        request -> {
          try (var in =
              ConsoleExtension.class.getResourceAsStream("/io/holdfast/console/ui/" + name)) {
            return CompletableFuture.completedStage(
                new Answer(200, type, Bytes.wrap(Objects.requireNonNull(in, name).readAllBytes())));
          } catch (IOException e) {
            return CompletableFuture.failedStage(e);
          }
        });
  }

  private static Page authenticated(Node node, Function<Query, CompletionStage<Bytes>> view) {
    return guarded(
        node,
        request ->
            node.access()
                .authenticate(request)
                .thenCompose(user ->
                    user.isEmpty()
                        ? reply(401, "sign in with a valid user name and password")
                        : view.apply(new Query(node.store(), user.get(), request))
                            .thenApply(Answer::json))
                .exceptionallyCompose(ConsoleExtension::explain));
  }

  /** Lists the cluster's problems even when an outage hides those of the buckets. */
  private CompletionStage<Problems> problems(Node node, Query query) {
    return new ProblemsView(node)
        .begin(query)
        .thenCompose(found ->
            whenCurrent(
                    node, current -> ProblemsView.finish(found, current, clock.instant()), query)
                .exceptionallyCompose(failure -> {
                  Throwable cause = Waiting.causeOf(failure);
                  if (found.list().isEmpty()
                      || !(cause instanceof TimeoutException
                          || cause instanceof UnavailableException)) {
                    return CompletableFuture.failedStage(cause);
                  }
                  found.skip("buckets: this node cannot read current data");
                  return CompletableFuture.completedStage(found);
                }));
  }

  /** Confirms that there is a leader first, so that an outage does not occupy the worker. */
  private <T> CompletionStage<T> whenCurrent(Node node, View<T> view, Query query) {
    return node.store()
        .readBarrier()
        .copy()
        .orTimeout(LEADER_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .thenApplyAsync(
            current -> {
              try {
                return view.render(query);
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new UnavailableException("the node is stopping", e);
              }
            },
            worker);
  }

  private static CompletionStage<Answer> explain(Throwable failure) {
    Throwable cause = Waiting.causeOf(failure);
    String message = String.valueOf(cause.getMessage());
    return switch (cause) {
      case UnauthorisedException _ -> reply(403, message);
      case NotFoundException _ -> reply(404, message);
      case InvalidArgumentException _ -> reply(400, message);
      case TimeoutException _ ->
          reply(503, "cannot read current data: this node has no leader; check the cluster");
      case RejectedExecutionException _ ->
          reply(503, "the console has too many requests; close other tabs or retry later");
      case HoldfastException _ -> reply(503, "cannot read current data: " + message);
      default -> CompletableFuture.failedStage(cause);
    };
  }

  private static CompletionStage<Answer> reply(int status, String text) {
    return CompletableFuture.completedStage(Answer.text(status, text));
  }

  @Override
  public void close() {
    worker.shutdownNow();
    onClose.forEach(Runnable::run);
  }
}
