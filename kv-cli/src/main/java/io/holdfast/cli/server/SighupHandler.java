package io.holdfast.cli.server;

import io.holdfast.kv.internal.logging.Log;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;

/**
 * Handles SIGHUP, which triggers a configuration reload. A signal that arrives before the action is
 * set is remembered. Thread-safe.
 *
 * <p>{@code sun.misc.Signal} is not a supported API, so it is loaded by reflection. Without it,
 * SIGHUP terminates the process as usual.
 */
final class SighupHandler {
  private boolean ignored;
  private @Nullable Runnable action;
  private boolean pending;

  /** Installs the signal handler. */
  static SighupHandler install() {
    var hangUp = new SighupHandler();
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      Object proxyHandler =
          Proxy.newProxyInstance(
              SighupHandler.class.getClassLoader(),
              new Class<?>[] {handler},
              (proxy, method, arguments) -> {
                if (method.getDeclaringClass() == Object.class) {
                  return method.invoke(hangUp, arguments);
                }
                hangUp.handle();
                return null;
              });
      Object name = signal.getConstructor(String.class).newInstance("HUP");
      Object before = signal.getMethod("handle", signal, handler).invoke(null, name, proxyHandler);
      // The JVM does not handle a signal that it inherited as ignored.
      hangUp.ignored = handler.getField("SIG_IGN").get(null).equals(before);
    } catch (ReflectiveOperationException unknownHere) {
      // This platform does not support SIGHUP handlers.
    }
    return hangUp;
  }

  /** Sets the action for each signal, and runs it now if a signal is pending. */
  void onSignal(Runnable what) {
    if (ignored) {
      // Not a static field, because this class is loaded before the log level is set.
      Log log = Log.of(SighupHandler.class);
      log.warn(
          "SIGHUP is ignored because the parent process disabled it, as nohup does;"
              + " reloading users and certificates requires 'watch_files: true' or a restart");
    }
    synchronized (this) {
      action = what;
      if (!pending) {
        return;
      }
    }
    what.run();
  }

  /** Handles one signal, on a new thread started by the JVM. */
  void handle() {
    Runnable now;
    synchronized (this) {
      now = action;
      pending = now == null;
    }
    if (now != null) {
      now.run();
    }
  }
}
