package io.holdfast.net.remote;

import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.net.server.ServerOptions;
import io.holdfast.net.server.internal.NatsServer;
import io.holdfast.net.server.internal.extension.ExtensionService;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Simulates an isolated node for its clients: it reports that it is not ready, and answers no other
 * request. Thread-safe.
 */
public final class PartitionedNode implements AutoCloseable {
  private final LocalStore store;
  private final ExecutorService readers = Executors.newFixedThreadPool(2);
  private final NatsServer server;
  private final AtomicInteger writes = new AtomicInteger();
  private volatile boolean cutOff;

  /** A node of the cluster whose state {@code store} has. */
  public PartitionedNode(LocalStore store) {
    this.store = store;
    var seen =
        (LocalStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {LocalStore.class},
                (proxy, method, arguments) -> call(method, arguments));
    var options = ServerOptions.builder().port(0).build();
    this.server =
        NatsServer.start(options, seen, new ExtensionService(seen, readers, options.maxPayload()));
  }

  @SuppressWarnings("FutureReturnValueIgnored") // returned to the store's caller
  private Object call(Method method, Object[] arguments) throws Throwable {
    if (method.getName().equals("submit")) {
      writes.incrementAndGet();
    }
    if (cutOff && method.getName().equals("writeRefusal")) {
      return Optional.of(new UnavailableException("no leader"));
    }
    if (cutOff && CompletionStage.class.isAssignableFrom(method.getReturnType())) {
      return new CompletableFuture<>();
    }
    try {
      return method.invoke(store, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  public void cutOff() {
    cutOff = true;
  }

  /** Returns the number of writes that it has received. */
  public int writes() {
    return writes.get();
  }

  public String url() {
    return "nats://127.0.0.1:" + server.address().getPort();
  }

  @Override
  public void close() {
    server.close();
    readers.shutdownNow();
  }
}
