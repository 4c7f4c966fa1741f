package io.holdfast.net.server.internal.jetstream.wire;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketId;
import io.holdfast.kv.BucketStatus;
import io.holdfast.kv.Entry;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.WatchOptions;
import io.holdfast.kv.internal.engine.table.BucketView;
import io.holdfast.kv.internal.engine.table.Cursor;
import io.holdfast.kv.internal.engine.table.SourcePosition;
import io.holdfast.kv.internal.engine.table.StoredConsumer;
import io.holdfast.kv.watch.KeyFilter;
import io.holdfast.net.server.internal.connection.Reply;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A view for a scan on behalf of one request. Once the requester has disconnected, the next step
 * throws {@link UnavailableException}, which frees the scanning thread for others.
 */
public record ScanView(BucketView bucket, Reply requester) implements BucketView {
  @Override
  public @Nullable Entry next(long from, String filter) {
    if (requester.isAbandoned()) {
      throw new UnavailableException("the requester no longer waits for the scan");
    }
    return bucket.next(from, filter);
  }

  @Override
  public BucketId id() {
    return bucket.id();
  }

  @Override
  public BucketConfig config() {
    return bucket.config();
  }

  @Override
  public BucketStatus status() {
    return bucket.status();
  }

  @Override
  public Map<String, SourcePosition> sourcePositions() {
    return bucket.sourcePositions();
  }

  @Override
  public Map<String, StoredConsumer> consumers() {
    return bucket.consumers();
  }

  @Override
  public long lastRevision() {
    return bucket.lastRevision();
  }

  @Override
  public @Nullable Entry latest(String key) {
    return bucket.latest(key);
  }

  @Override
  public @Nullable Entry at(long revision) {
    return bucket.at(revision);
  }

  @Override
  public boolean isShortScan(long from, KeyFilter filter) {
    return bucket.isShortScan(from, filter);
  }

  @Override
  public List<Entry> history(String key) {
    return bucket.history(key);
  }

  @Override
  public Cursor open(WatchOptions options, Runnable ready) {
    return bucket.open(options, ready);
  }
}
