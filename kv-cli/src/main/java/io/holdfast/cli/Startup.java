package io.holdfast.cli;

import io.holdfast.kv.internal.DaemonThreads;
import io.holdfast.net.json.JsonBody;
import io.holdfast.net.json.JsonFields;
import java.security.SecureRandom;
import org.slf4j.LoggerFactory;

/** Keeps libraries from loading what a command does not need, which dominates short commands. */
final class Startup {
  private Startup() {}

  /** Must run before the parser or any logger is created. */
  static void prepare(String[] args) {
    var properties = System.getProperties();
    properties.putIfAbsent("picocli.disable.closures", "true");
    properties.putIfAbsent("picocli.converters.excludes", "java.sql.*,java.time.*");
    if (args.length > 0 && args[0].equals("kv")) {
      DaemonThreads.create("holdfast-preload", Startup::preloadClient).start();
    } else {
      // Log timestamps load locale data.
      properties.putIfAbsent("org.slf4j.simpleLogger.showDateTime", "true");
      properties.putIfAbsent(
          "org.slf4j.simpleLogger.dateTimeFormat", "yyyy-MM-dd'T'HH:mm:ss.SSSXXX");
    }
  }

  /** Initializes the client's slowest dependencies while the main thread parses the arguments. */
  private static void preloadClient() {
    LoggerFactory.getILoggerFactory();
    new SecureRandom().nextInt();
    JsonFields.parse(JsonBody.of(body -> body.flag("preload", true)));
  }
}
