package io.holdfast.raft.internal.engine.jraft;

import io.holdfast.kv.internal.logging.Log;
import java.lang.reflect.InvocationTargetException;

/**
 * Loads a class while preserving the application's SIGUSR2 handler. JRaft otherwise installs its
 * own, which writes dumps to the working directory.
 */
public final class SignalGuard {
  private static final Log logger = Log.of(SignalGuard.class);

  private SignalGuard() {}

  public static void load(String className) throws ClassNotFoundException {
    ClassLoader loader = SignalGuard.class.getClassLoader();
    try {
      // By reflection, since a JVM need not have this class.
      Class<?> signals = Class.forName("sun.misc.Signal");
      Class<?> handlers = Class.forName("sun.misc.SignalHandler");
      Object signal = signals.getConstructor(String.class).newInstance("USR2");
      var handle = signals.getMethod("handle", signals, handlers);
      Object before = handle.invoke(null, signal, handlers.getField("SIG_IGN").get(null));
      Class.forName(className, true, loader);
      handle.invoke(null, signal, before);
    } catch (NoSuchMethodException
        | NoSuchFieldException
        | InstantiationException
        | IllegalAccessException
        | InvocationTargetException e) {
      logger.debug("Cannot preserve the SIGUSR2 handler on this JVM", e);
      Class.forName(className, true, loader);
    }
  }
}
