package io.holdfast.raft.internal.listener;

import io.holdfast.kv.HoldfastException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Forwards events to several listeners. */
record CompositeStorageListener(List<StorageListener> listeners) implements StorageListener {
  private void notifyListeners(Consumer<StorageListener> event) {
    listeners.forEach(event);
  }

  @Override
  public void opened(StorageView view) {
    notifyListeners(each -> each.opened(view));
  }

  @Override
  public void closed() {
    notifyListeners(StorageListener::closed);
  }

  @Override
  public void batched(int commands, long bytes) {
    notifyListeners(each -> each.batched(commands, bytes));
  }

  @Override
  public void refused(HoldfastException reason) {
    notifyListeners(each -> each.refused(reason));
  }

  @Override
  public void written(Path file, int bytes) {
    notifyListeners(each -> each.written(file, bytes));
  }

  @Override
  public void synced(Path file, Duration took) {
    notifyListeners(each -> each.synced(file, took));
  }

  @Override
  public void captured(Duration took) {
    notifyListeners(each -> each.captured(took));
  }

  @Override
  public void snapshotTaken(SnapshotReport report) {
    notifyListeners(each -> each.snapshotTaken(report));
  }

  @Override
  public void diskFull(boolean full) {
    notifyListeners(each -> each.diskFull(full));
  }

  @Override
  public void scrubbed(ScrubReport report) {
    notifyListeners(each -> each.scrubbed(report));
  }

  @Override
  public void damageFound() {
    notifyListeners(StorageListener::damageFound);
  }

  @Override
  public void stalled(StalledCall call) {
    notifyListeners(each -> each.stalled(call));
  }

  @Override
  public void statesCompared(long index, boolean equal) {
    notifyListeners(each -> each.statesCompared(index, equal));
  }
}
