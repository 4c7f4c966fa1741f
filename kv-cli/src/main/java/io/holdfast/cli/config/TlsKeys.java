package io.holdfast.cli.config;

import io.holdfast.net.tls.TlsOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The parsed {@code tls} section.
 *
 * @param mapped whether the client certificate determines the user
 */
record TlsKeys(@Nullable TlsOptions options, boolean mapped) {
  private static final Duration FALLBACK = Duration.ofMillis(50);
  private static final Set<String> WORDS = Set.of("true", "yes", "on", "false", "no", "off");

  /** Reads the top-level keys {@code tls} and {@code allow_non_tls}. */
  static TlsKeys of(SectionReader top) {
    Node node = top.node("tls");
    boolean offered = top.flag("allow_non_tls");
    if (node == null) {
      Node alone = top.node("allow_non_tls");
      if (offered && alone != null) {
        throw top.error(
            alone, "allow_non_tls", "requires a tls section: add one, or remove the key");
      }
      return new TlsKeys(null, false);
    }
    return of(top.section(node, "tls"), node, offered);
  }

  private static TlsKeys of(SectionReader fields, Node node, boolean offered) {
    Path certificate = fields.requiredPath(node, "cert_file");
    Path key = fields.requiredPath(node, "key_file");
    Path authorities = fields.path("ca_file");
    boolean mapped = fields.flag("verify_and_map");
    boolean verify = fields.flag("verify") || mapped;
    if (verify && authorities == null) {
      fields.report(node, "ca_file", "is missing: specify the CA that signs client certificates");
    }
    if (!verify && authorities != null) {
      fields.report(
          node, "verify", "must be true when ca_file is set: enable it, or remove ca_file");
    }
    TlsOptions options = TlsOptions.of(certificate, key);
    if (authorities != null) {
      options = options.verify(authorities);
    }
    if (offered) {
      options = options.start(TlsOptions.Start.OFFERED);
    }
    TlsOptions base = options;
    options = fields.attempt(() -> beginning(fields, base, offered), base);
    Duration timeout = fields.duration(Duration.ofMillis(1), "timeout");
    fields.rejectUnknownKeys();
    return new TlsKeys(timeout == null ? options : options.timeout(timeout), mapped);
  }

  /**
   * Reads {@code handshake_first}: a boolean, "auto", or the delay before falling back to a
   * plaintext greeting.
   */
  private static TlsOptions beginning(SectionReader fields, TlsOptions options, boolean offered) {
    Node node = fields.node("handshake_first");
    if (node == null) {
      return options;
    }
    String word = fields.text(node, "handshake_first").toLowerCase(Locale.ROOT);
    if (WORDS.contains(word) && !fields.flag("handshake_first")) {
      return options;
    }
    if (offered) {
      throw fields.error(
          node, "handshake_first", "conflicts with allow_non_tls: choose one of them");
    }
    TlsOptions first = options.start(TlsOptions.Start.HANDSHAKE_FIRST);
    if (WORDS.contains(word)) {
      return first;
    }
    return first.fallback(
        word.equals("auto")
            ? FALLBACK
            : fields.duration(node, Duration.ofMillis(1), "handshake_first"));
  }
}
