package io.holdfast.node;

import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.Disk.DiskFile;
import io.holdfast.raft.internal.storage.Disk.NoSpaceException;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/** The real disk, which a test can slow down or fill. Thread-safe. */
public final class TroubledDisk {
  private volatile long syncMillis;
  private volatile boolean full;

  /** Gives a node this disk. */
  public HoldfastNode.Builder under(HoldfastNode.Builder node) {
    return node.disk(proxy(Disk.class, Disk.real(), false));
  }

  public void delaySyncs(long millis) {
    syncMillis = millis;
  }

  /** Denies new files their space. */
  public void full(boolean on) {
    full = on;
  }

  private <T> T proxy(Class<T> type, T real, boolean created) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) -> {
              if (method.getName().equals("sync")) {
                Thread.sleep(syncMillis);
              } else if (full && created && method.getName().equals("write")) {
                throw new NoSpaceException("no space left", new IOException("planted"));
              }
              try {
                Object result = method.invoke(real, arguments);
                return result instanceof DiskFile file
                    ? proxy(DiskFile.class, file, method.getName().equals("create"))
                    : result;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }
}
