package io.holdfast.kv.internal.logging;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LocationAwareLogger;

/**
 * The logger of all Holdfast code. It throws nothing, and {@link HandOff} keeps a blocked log from
 * delaying work for which others wait. Thread-safe.
 *
 * <p>As in SLF4J, an exception that is the last argument is the line's cause. Only the API of SLF4J
 * 1.7 is used.
 */
public final class Log {
  private final Logger logger;

  /** Resolved early, because loading a class needs memory. */
  private final LineWriter writer = HandOff.WRITER;

  Log(Logger logger) {
    this.logger = logger;
    // Initializes the classes of the check, which a full heap would leave unusable.
    var _ = isEnabled(Level.ERROR);
  }

  public static Log of(Class<?> owner) {
    return of(owner.getName());
  }

  public static Log of(String name) {
    return new Log(LoggerFactory.getLogger(name));
  }

  public void debug(String format, @Nullable Object... arguments) {
    at(Level.DEBUG, format, arguments);
  }

  public void info(String format, @Nullable Object... arguments) {
    at(Level.INFO, format, arguments);
  }

  public void warn(String format, @Nullable Object... arguments) {
    at(Level.WARN, format, arguments);
  }

  public void error(String format, @Nullable Object... arguments) {
    at(Level.ERROR, format, arguments);
  }

  public void at(Level level, String format, @Nullable Object... arguments) {
    try {
      if (isEnabled(level)) {
        dispatch(level, format, arguments);
      }
    } catch (Throwable unloggable) {
      writer.drop(1);
    }
  }

  private boolean isEnabled(Level level) {
    try {
      return switch (level) {
        case TRACE -> logger.isTraceEnabled();
        case DEBUG -> logger.isDebugEnabled();
        case INFO -> logger.isInfoEnabled();
        case WARN -> logger.isWarnEnabled();
        case ERROR -> logger.isErrorEnabled();
      };
    } catch (Throwable failedFilter) {
      // A filter may need the text, so it gets to decide about the line itself.
      return true;
    }
  }

  private void dispatch(Level level, String format, @Nullable Object[] arguments) {
    int count = arguments.length;
    Throwable cause =
        count > 0 && arguments[count - 1] instanceof Throwable last
            ? Printable.failure(last)
            : null;
    @Nullable Object[] values =
        Arrays.copyOf(arguments, cause == null ? count : count - 1, Object[].class);
    if (!HandOff.isNeeded()) {
      // Not through the writer: backends take the frame that follows this class for the caller.
      write(level, format, values, cause);
      writer.reportDropped();
      return;
    }
    for (int i = 0; i < values.length; i++) {
      values[i] = snapshot(values[i]);
    }
    HandOff.submit(() -> write(level, format, values, cause));
  }

  /** An argument may change later, or be confined to the caller's thread. */
  private static @Nullable Object snapshot(@Nullable Object value) {
    return value == null || value instanceof Integer || value instanceof Long
        ? value
        : Printable.text(value);
  }

  private void write(
      Level level, String format, @Nullable Object[] values, @Nullable Throwable cause) {
    String boundary = Log.class.getName();
    if (!(logger instanceof LocationAwareLogger located)) {
      writeWithoutLocation(level, format, values, cause);
    } else if (values.length == 0 || logger.getClass().getName().startsWith("org.slf4j.")) {
      // Some versions of SLF4J's own adapters ignore the arguments of this method.
      String text = MessageFormatter.arrayFormat(format, values).getMessage();
      located.log(null, boundary, level.toInt(), text, null, cause);
    } else {
      located.log(null, boundary, level.toInt(), format, values, cause);
    }
  }

  private void writeWithoutLocation(
      Level level, String format, @Nullable Object[] values, @Nullable Throwable cause) {
    @Nullable Object[] all = values;
    if (cause != null) {
      all = Arrays.copyOf(values, values.length + 1);
      all[values.length] = cause;
    }
    switch (level) {
      case TRACE -> logger.trace(format, all);
      case DEBUG -> logger.debug(format, all);
      case INFO -> logger.info(format, all);
      case WARN -> logger.warn(format, all);
      case ERROR -> logger.error(format, all);
    }
  }
}
