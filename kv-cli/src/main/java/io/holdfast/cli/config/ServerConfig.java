package io.holdfast.cli.config;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.net.access.AccessRules;
import io.holdfast.net.server.ServerOptions;
import io.holdfast.net.tls.TlsOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A parsed server configuration file. Immutable. {@code toString} shows no secrets.
 *
 * @param settings the settings that require a restart to change
 * @param access the users and their permissions
 * @param tls the TLS settings for clients, or null for none
 * @param warnings messages about valid but unsafe settings
 * @param files the file and those that it includes
 */
public record ServerConfig(
    Settings settings,
    AccessRules access,
    @Nullable TlsOptions tls,
    List<String> warnings,
    List<Path> files) {
  /** The configuration used when no file is given. */
  public static final ServerConfig NONE =
      new ServerConfig(Settings.NONE, AccessRules.OPEN, null, List.of(), List.of());

  public ServerConfig {
    warnings = List.copyOf(warnings);
    files = List.copyOf(files);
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
   * @param https whether the HTTP port uses TLS
   * @param watchFiles whether changed files are reloaded without a signal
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
      LimitKeys limits,
      boolean https,
      boolean watchFiles) {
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
            new LimitKeys(null, null, null, null, null, null, null, null, null, null),
            false,
            false);

    /** Applies the client limits to {@code options}. */
    public void limit(ServerOptions.Builder options) {
      limits.applyTo(options);
      if (cluster.name() != null) {
        options.clusterName(cluster.name());
      }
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
    return read(file, environment, error -> false);
  }

  /** Leaves out the settings whose error is {@code ignored}, so no server may use the result. */
  public static ServerConfig read(
      Path file,
      UnaryOperator<@Nullable String> environment,
      Predicate<InvalidArgumentException> ignored)
      throws IOException {
    var findings = new Findings(ignored);
    var files = new ArrayList<Path>();
    var fields = new SectionReader(ConfigParser.read(file, environment, files), "", findings);
    Settings settings = settings(fields);
    TlsKeys tls = fields.attempt(() -> TlsKeys.of(fields), new TlsKeys(null, false));
    var clear = new LinkedHashSet<Path>();
    AccessRules access =
        fields.attempt(() -> UserKeys.of(fields, tls.mapped(), clear), AccessRules.OPEN);
    NatsKeys.skipSystemAccount(fields);
    fields.rejectUnknownKeys();

    findings.throwErrors();
    var warnings = new ArrayList<>(warnings(clear));
    warnings.addAll(findings.warnings());
    return new ServerConfig(settings, access, tls.options(), warnings, files);
  }

  private static Settings settings(SectionReader fields) {
    ListenKeys clients = ListenKeys.forClients(fields);
    ListenKeys http = ListenKeys.forHttp(fields);
    ListenKeys https = ListenKeys.forHttps(fields, http);
    ListenKeys pages = https.port() == null ? http : https;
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
        fields.attempt(() -> ClusterKeys.of(fields), ClusterKeys.NONE),
        fields.attempt(() -> LimitKeys.of(fields), Settings.NONE.limits()),
        https.port() != null,
        fields.flag("watch_files"));
  }

  private static @Nullable Path directory(SectionReader fields) {
    Path outer = fields.path("store_dir");
    if (!(fields.node("jetstream") instanceof Node.Section section)) {
      requireEnabled(fields, "jetstream");
      return outer;
    }
    SectionReader jetStream = fields.section(section, "jetstream");
    Path inner = jetStream.path("store_dir");
    if (inner != null && outer != null && !inner.equals(outer)) {
      jetStream.report(section, "store_dir", "conflicts with the top-level store_dir: remove one");
    }
    requireEnabled(jetStream, "enabled", "enable");
    jetStream.rejectUnknownKeys();
    return inner == null ? outer : inner;
  }

  private static void requireEnabled(SectionReader fields, String... keys) {
    Node node = fields.node(keys);
    String word = fields.text(keys);
    if (node != null && word != null && !word.matches("(?i)enabled?|true|yes|on")) {
      fields.report(
          fields.invalid(
              node,
              keys[0],
              word,
              "is '"
                  + word
                  + "', but every Holdfast server stores data: enable it, or remove the key"));
    }
  }

  private static @Nullable String logLevel(SectionReader fields) {
    String level = fields.optional(node -> logLevel(fields, node), "log_level");
    return fields.flag("debug") && level == null ? "debug" : level;
  }

  private static String logLevel(SectionReader fields, Node node) {
    String level = fields.text(node, "log_level");
    if (!Set.of("debug", "info", "warn", "error").contains(level)) {
      throw fields.invalid(
          node, "log_level", level, "is '" + level + "', expected debug, info, warn or error");
    }
    return level;
  }

  private static List<String> warnings(Set<Path> clear) {
    return clear.stream()
        .filter(ConfigFiles::readableByOthers)
        .map(file ->
            file
                + " contains a plaintext password or token and is world-readable:"
                + " hash the secret with 'holdfast hash', or run chmod o-r on the"
                + " file")
        .toList();
  }
}
