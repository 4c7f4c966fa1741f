package io.holdfast.cli;

import io.holdfast.cli.kv.BucketCommand;
import io.holdfast.cli.support.ClientOptions;
import io.holdfast.kv.internal.thread.DaemonThreads;
import io.holdfast.net.remote.internal.connection.ClientLibraries;
import java.security.Security;
import java.util.List;
import java.util.Locale;

/**
 * Keeps libraries from loading what a command does not need, which dominates short commands.
 *
 * <p>Do not implement picocli's interfaces with lambdas. They have an old class file version, and
 * the JVM then leaves them and all their implementations out of the class data sharing archive.
 */
final class Startup {
  private Startup() {}

  /** Must run before the parser or any logger is created. */
  static void prepare(String[] args) {
    // The logger and other libraries would use local digits and calendars.
    Locale.setDefault(Locale.Category.FORMAT, Locale.US);
    var properties = System.getProperties();
    properties.putIfAbsent("picocli.disable.closures", "true");
    properties.putIfAbsent("picocli.converters.excludes", "java.sql.*,java.time.*");
    shortenNameCache();
    if (commandName(args).equals("server")) {
      // A cluster lacks a node until its peers have found that node's new address.
      limitSeconds("networkaddress.cache.ttl", 5);
      limitSeconds("networkaddress.cache.negative.ttl", 1);
    }
    if (args.length > 0 && args[0].equals("kv")) {
      nameLogProvider();
      DaemonThreads.create("holdfast-preload", Startup::preloadClient).start();
    } else {
      // Log timestamps load locale data.
      properties.putIfAbsent("org.slf4j.simpleLogger.showDateTime", "true");
      properties.putIfAbsent(
          "org.slf4j.simpleLogger.dateTimeFormat", "yyyy-MM-dd'T'HH:mm:ss.SSSXXX");
    }
  }

  /**
   * Nodes get new addresses when they are rescheduled, and a client must find them within a third
   * of the default lease. The JVM's defaults are 30 s, and 10 s for a failed lookup.
   */
  private static void shortenNameCache() {
    String found = "networkaddress.cache.ttl";
    if (Security.getProperty(found) == null) {
      Security.setProperty(found, System.getProperty("sun.net.inetaddr.ttl", "3"));
    }
    String failed = "networkaddress.cache.negative.ttl";
    String configured = Security.getProperty(failed);
    // The JDK's own java.security file sets 10.
    if (configured == null || configured.equals("10")) {
      Security.setProperty(failed, System.getProperty("sun.net.inetaddr.negative.ttl", "1"));
    }
  }

  private static String commandName(String[] args) {
    for (String word : args) {
      if (!word.startsWith("-")) {
        return word;
      }
    }
    return "";
  }

  /** Takes a limit below 10. A negative value would mean for ever. */
  private static void limitSeconds(String property, int limit) {
    if (!Security.getProperty(property).matches("[0-" + limit + "]")) {
      Security.setProperty(property, Integer.toString(limit));
    }
  }

  /**
   * Generates the proxies of option annotations and initializes the client while the main thread
   * parses the arguments.
   */
  private static void preloadClient() {
    for (var type : List.of(BucketCommand.class, ClientOptions.class)) {
      for (var field : type.getDeclaredFields()) {
        var _ = field.getAnnotations();
      }
    }
    ClientLibraries.preload();
  }

  /** Keeps SLF4J from opening every jar in search of a provider. */
  private static void nameLogProvider() {
    System.getProperties().putIfAbsent("slf4j.provider", "org.slf4j.simple.SimpleServiceProvider");
    System.getProperties().putIfAbsent("slf4j.internal.verbosity", "WARN");
  }
}
