package io.holdfast.cli.config;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.server.ServerOptions;
import io.holdfast.net.tls.TlsOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A parsed server configuration file. Immutable. {@code toString} shows no secrets.
 *
 * @param settings the settings that require a restart to change
 * @param access the users and their permissions
 * @param tls the TLS settings for clients, or null for none
 * @param warnings messages about valid but unsafe settings
 */
public record ServerConfig(
    Settings settings, AccessRules access, @Nullable TlsOptions tls, List<String> warnings) {
  /** The configuration used when no file is given. */
  public static final ServerConfig NONE =
      new ServerConfig(Settings.NONE, AccessRules.OPEN, null, List.of());

  public ServerConfig {
    warnings = List.copyOf(warnings);
  }

  /**
   * The settings that require a restart to change. Unset values are null.
   *
   * @param host the client listen address
   * @param port the client port
   * @param httpHost the HTTP listen address
   * @param httpPort the HTTP port
   * @param data the data directory
   * @param logLevel debug, info, warn or error
   * @param insecure whether non-loopback addresses are allowed without authentication and TLS
   * @param exposeMetrics whether probes and metrics may use a non-loopback address
   * @param quota the maximum size of the state, in bytes
   * @param scrubEvery the pause between integrity checks of the data files
   * @param hungDiskAfter the timeout for one disk operation
   * @param cluster the cluster settings
   * @param limits the limits on clients
   */
  public record Settings(
      @Nullable String host,
      @Nullable Integer port,
      @Nullable String httpHost,
      @Nullable Integer httpPort,
      @Nullable Path data,
      @Nullable String logLevel,
      boolean insecure,
      boolean exposeMetrics,
      @Nullable Long quota,
      @Nullable Duration scrubEvery,
      @Nullable Duration hungDiskAfter,
      ClusterKeys cluster,
      LimitKeys limits) {
    static final Settings NONE =
        new Settings(
            null,
            null,
            null,
            null,
            null,
            null,
            false,
            false,
            null,
            null,
            null,
            ClusterKeys.NONE,
            new LimitKeys(null, null, null, null, null, null, null, null, null, null));

    /** Applies the client limits to {@code options}. */
    public void limit(ServerOptions.Builder options) {
      limits.applyTo(options);
    }
  }

  /**
   * Parses a configuration file.
   *
   * @throws InvalidArgumentException if it is invalid; the message names the file, line and key
   * @throws IOException if it cannot be read
   */
  public static ServerConfig read(Path file) throws IOException {
    return read(file, System.getenv()::get);
  }

  /** Parses a configuration file, resolving variables with {@code environment}. */
  static ServerConfig read(Path file, UnaryOperator<@Nullable String> environment)
      throws IOException {
    var fields = new SectionReader(ConfigParser.read(file, environment), "");
    Settings settings = settings(fields);
    TlsKeys tls = TlsKeys.of(fields);
    var clear = new LinkedHashSet<Path>();
    AccessRules access = UserKeys.of(fields, tls.mapped(), clear);
    fields.rejectUnknownKeys();
    return new ServerConfig(settings, access, tls.options(), warnings(clear));
  }

  private static Settings settings(SectionReader fields) {
    ListenKeys clients = ListenKeys.forClients(fields);
    ListenKeys pages = ListenKeys.forHttp(fields);
    return new Settings(
        clients.host(),
        clients.port(),
        pages.host(),
        pages.port(),
        directory(fields),
        logLevel(fields),
        fields.flag("insecure"),
        fields.flag("expose_metrics"),
        fields.size(4096, Long.MAX_VALUE, "quota"),
        fields.duration(Duration.ofMillis(1), "scrub_every"),
        fields.duration(Duration.ofMillis(10), "hung_disk_after"),
        ClusterKeys.of(fields),
        LimitKeys.of(fields));
  }

  private static @Nullable Path directory(SectionReader fields) {
    SectionReader jetStream = fields.section("jetstream");
    if (jetStream == null) {
      return null;
    }
    Path directory = jetStream.path("store_dir");
    jetStream.rejectUnknownKeys();
    return directory;
  }

  private static @Nullable String logLevel(SectionReader fields) {
    Node node = fields.node("log_level");
    if (node == null) {
      return null;
    }
    String level = fields.text(node, "log_level");
    if (!Set.of("debug", "info", "warn", "error").contains(level)) {
      throw fields.error(
          node, "log_level", "is '" + level + "', expected debug, info, warn or error");
    }
    return level;
  }

  private static List<String> warnings(Set<Path> clear) {
    return clear.stream()
        .filter(ConfigFiles::readableByOthers)
        .map(
            file ->
                file
                    + " contains a plaintext password or token and is world-readable:"
                    + " hash the secret with 'holdfast hash', or run chmod o-r on the"
                    + " file")
        .toList();
  }
}
