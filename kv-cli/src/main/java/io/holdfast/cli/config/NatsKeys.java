package io.holdfast.cli.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Classifies the keys of nats-server 2.15 that Holdfast does not read under the same name. A key is
 * ignored only if it affects neither security nor where data is stored.
 */
final class NatsKeys {
  private static final Map<String, List<String>> ALIASES =
      Map.of(
          "max_connections", List.of("max_conn"),
          "max_subscriptions", List.of("max_subs"),
          "store_dir", List.of("storedir", "store"),
          "default_permissions", List.of("default_permission"),
          "permissions", List.of("permission"),
          "publish", List.of("pub"),
          "subscribe", List.of("sub"),
          "handshake_first", List.of("first", "immediate"));

  /** The hint, possibly empty, for each ignored key. */
  private static final Map<String, String> IGNORED = new HashMap<>();

  /** The remedy for each refused key. */
  private static final Map<String, String> REFUSED = new HashMap<>();

  static {
    add(
        IGNORED,
        "",
        "",
        """
        trace trace_verbose trace_headers logtime logtime_utc max_traced_msg_len logfile_size_limit
        log_size_limit logfile_max_num log_max_num pidfile pid_file ports_file_dir prof_port
        prof_block_rate ping_max write_timeout lame_duck_duration lame_duck_grace_period
        disable_sublist_cache no_sublist_cache connect_error_reports reconnect_error_reports
        no_fast_producer_stall max_closed_clients server_metadata http_base_path no_system_account
        no_system no_sys_acc max_sub_tokens max_subscription_tokens feature_flags\
        """);
    add(IGNORED, "", " (logs go to standard error)", "logfile log_file syslog remote_syslog");
    add(IGNORED, "", " (every node stores every bucket)", "server_tags");
    add(
        IGNORED,
        "jetstream.",
        "",
        """
        strict extension_hint max_outstanding_catchup max_buffered_size max_buffered_msgs
        request_queue_limit info_queue_limit meta_compact meta_compact_size meta_compact_sync
        max_concurrent_io\
        """);
    add(IGNORED, "jetstream.", " (every write is synced)", "sync sync_interval");
    add(IGNORED, "jetstream.", " (every domain is served)", "domain");
    // The quota protects the heap, so a limit that was sized for a disk must not replace it.
    add(
        IGNORED,
        "jetstream.",
        " (use quota)",
        "max_memory_store max_mem_store max_mem max_file_store max_file");
    add(
        IGNORED,
        "cluster.",
        "",
        """
        connect_retries connect_backoff pool_size compression ping_interval ping_max write_deadline
        write_timeout cluster_advertise advertise tls.timeout\
        """);
    add(IGNORED, "cluster.", " (use client_advertise)", "no_advertise");
    add(IGNORED, "cluster.", " (peers are always verified)", "tls.verify");

    add(
        REFUSED,
        "",
        "remove it",
        """
        gateway leaf leafnodes mqtt websocket ws mappings maps default_js_domain proxies
        proxy_protocol no_header_support ocsp ocsp_cache jetstream.limits cluster.accounts\
        """);
    add(
        REFUSED,
        "",
        "define users in the authorization section",
        """
        accounts operator operators root roots root_operator root_operators resolver account_resolver
        accounts_resolver resolver_tls resolver_preload resolver_pinned_accounts trusted trusted_keys
        no_auth_user default_sentinel authorization.auth_callout authorization.auth_hook\
        """);
    add(REFUSED, "", "use default_permissions", "authorization.permissions");
    add(
        REFUSED,
        "jetstream.",
        "use an encrypted volume",
        "key ek encryption_key prev_key prev_ek prev_encryption_key cipher tpm");
    add(REFUSED, "jetstream.", "remove it if every node may store every bucket", "unique_tag");
    add(
        REFUSED,
        "cluster.",
        "authenticate the nodes with cluster.tls",
        "authorization permissions");
    add(
        REFUSED,
        "tls.",
        "set the JVM's jdk.tls properties",
        "cipher_suites curve_preferences min_version allow_insecure_cipher_suites");
    add(
        REFUSED,
        "tls.",
        "use cert_file, key_file, ca_file and verify",
        """
        insecure pinned_certs certs certificates cert_store cert_match cert_match_by ca_certs_match
        ocsp_peer connection_rate_limit\
        """);
  }

  private NatsKeys() {}

  private static void add(Map<String, String> table, String section, String text, String keys) {
    for (String key : keys.split("\\s+", -1)) {
      table.put(section + key, text);
    }
  }

  /** Returns whether {@code written} is {@code key} or another NATS spelling of it. */
  static boolean spells(String key, String written) {
    return written.equals(key) || ALIASES.getOrDefault(key, List.of()).contains(written);
  }

  /** Returns the hint for a harmless key, given by its full path, or null for any other key. */
  static @Nullable String hint(String path) {
    return IGNORED.get(path);
  }

  /**
   * Returns what to do about an unsupported key, or null if nats-server does not know it either.
   */
  static @Nullable String remedy(String path) {
    return path.endsWith("allow_responses")
        ? "allow publishing to the reply subjects, such as _INBOX.>"
        : REFUSED.get(path);
  }

  /** Ignores the system account, which holds no data. Any other account stays an error. */
  static void skipSystemAccount(SectionReader top) {
    String system = top.text("system_account", "system");
    if (top.entries().get("accounts") instanceof Node.Section accounts
        && accounts.entries().keySet().equals(Set.of(system == null ? "$SYS" : system))) {
      top.ignore("accounts", " (system users cannot log in)");
    }
    top.ignore("system_account", "");
  }
}
