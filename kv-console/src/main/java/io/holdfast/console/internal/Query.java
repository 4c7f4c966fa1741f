package io.holdfast.console.internal;

import io.holdfast.console.internal.inspect.Buckets;
import io.holdfast.console.internal.inspect.Problems;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Listing;
import io.holdfast.kv.Names;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.server.internal.access.AuditLog;
import io.holdfast.net.server.internal.access.ExtensionAuthorizer;
import io.holdfast.net.server.internal.access.Identity;
import io.holdfast.net.server.internal.http.PageRequest;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * One request of a user. Views reach the store only through it, so each read needs the same
 * permissions as over the wire extension.
 */
final class Query implements Buckets {
  static final int PAGE_SIZE = 50;

  private final LocalStore store;
  private final Identity user;
  private final PageRequest request;
  private final String search;

  Query(LocalStore store, Identity user, PageRequest request) {
    this.store = store;
    this.user = user;
    this.request = request;
    this.search = request.parameter("q").toLowerCase(Locale.ROOT);
  }

  /** Returns the node's own access to all buckets, for results that reveal no names or values. */
  static Query ofEverything(LocalStore store) {
    return new Query(
        store,
        Identity.ANYONE,
        new PageRequest(InetAddress.getLoopbackAddress(), "", "", Map.of()));
  }

  String parameter(String name) {
    return request.parameter(name);
  }

  /** Returns whether {@code text} contains the search term, ignoring case. */
  boolean matches(String text) {
    return search.isEmpty() || text.toLowerCase(Locale.ROOT).contains(search);
  }

  /** Writes the requested page of {@code all}. An offset past the end selects the last page. */
  <T> void page(JsonBody body, List<T> all, BiConsumer<JsonBody, T> row) {
    int offset = offset(all.size());
    page(
        body,
        all.size(),
        offset,
        all.subList(offset, Math.min(all.size(), offset + PAGE_SIZE)),
        row);
  }

  static <T> void page(
      JsonBody body, int total, int offset, List<T> rows, BiConsumer<JsonBody, T> row) {
    body.number("now", System.currentTimeMillis())
        .number("total", total)
        .number("offset", offset)
        .number("pageSize", PAGE_SIZE)
        .objects("rows", rows, row);
  }

  /** Returns where the requested page of {@code total} rows starts. */
  int offset(int total) {
    String requested = parameter("offset");
    int lastPage = Math.max(0, total - 1) / PAGE_SIZE * PAGE_SIZE;
    return requested.matches("[0-9]{1,9}") ? Math.min(Integer.parseInt(requested), lastPage) : 0;
  }

  /** Returns the buckets that the user may list. */
  List<BucketStatus> buckets() throws InterruptedException {
    return store.buckets().stream()
        .filter(status -> {
          String name = status.config().name();
          return permits(name, "LIST." + name, ExtensionAuthorizer::checkStatus);
        })
        .toList();
  }

  @Override
  public List<BucketConfig> list() throws InterruptedException {
    return buckets().stream().map(BucketStatus::config).toList();
  }

  /** Returns whether {@link #list} is complete. */
  boolean mayListAll() throws InterruptedException {
    return user.permissions().mayPublish("$JS.API.STREAM.NAMES")
        && buckets().size() >= store.view().bucketNames().size();
  }

  /** Checks the lock delays of the store and of the buckets that the user may list. */
  void checkLockDelays(Problems problems) throws InterruptedException {
    long now = store.leaseNow().nanos();
    problems.checkLockDelay("", store.view().lockDelay(now));
    for (BucketConfig bucket : list()) {
      problems.checkLockDelay(bucket.name(), store.view().lockDelay(bucket.name(), now));
    }
  }

  /** Does not audit a denial, because the user did not name the bucket. */
  @Override
  public List<Entry> entries(String bucket, List<String> filters) throws InterruptedException {
    return open(bucket, filters).entries(filters.toArray(String[]::new)).items();
  }

  @Override
  public Bucket open(String bucket) throws InterruptedException {
    return open(bucket, List.of(">"));
  }

  private Bucket open(String bucket, List<String> filters) throws InterruptedException {
    if (!mayRead(bucket, filters)) {
      throw new UnauthorisedException(user + " may not read bucket '" + bucket + "'");
    }
    return store.bucket(bucket);
  }

  Listing<Entry> entries(List<String> filters) throws InterruptedException {
    return readable(filters).entries(filters.toArray(String[]::new));
  }

  List<Entry> history(String key) throws InterruptedException {
    return readable(List.of(Names.checkKey(key))).history(key).items();
  }

  Bucket readable(List<String> filters) throws InterruptedException {
    String bucket = Names.checkBucket(parameter("bucket"));
    requireRead(bucket, filters);
    return store.bucket(bucket);
  }

  /** Returns the local replica of a readable bucket, which also has the markers of deleted keys. */
  BucketView replica() throws InterruptedException {
    String name = readable(List.of(">")).name();
    BucketView view = store.view().bucket(name);
    if (view == null) {
      throw NotFoundException.ofBucket(name);
    }
    return view;
  }

  void requireRead(String bucket, List<String> filters) {
    require(
        mayRead(bucket, filters),
        "read these keys: it needs the read right on bucket '" + bucket + "'");
  }

  private boolean mayRead(String bucket, List<String> filters) {
    return permits(bucket, "LIST." + bucket, rules -> rules.checkList(filters));
  }

  boolean mayMonitor() {
    return permits("", "CLUSTER.STATUS", ExtensionAuthorizer::checkClusterStatus);
  }

  void requireMonitoring() {
    require(mayMonitor(), "read the cluster status: it needs 'monitor: true'");
  }

  private boolean permits(String bucket, String operation, Consumer<ExtensionAuthorizer> check) {
    String subject = "$HOLDFAST.API." + operation;
    try {
      check.accept(new ExtensionAuthorizer(user.permissions(), subject, bucket));
      return user.permissions().mayPublish(subject);
    } catch (UnauthorisedException denied) {
      return false;
    }
  }

  private void require(boolean permitted, String action) {
    if (!permitted) {
      String message = user + " may not " + action;
      AuditLog.denied(request.toString(), message);
      throw new UnauthorisedException(message);
    }
  }
}
