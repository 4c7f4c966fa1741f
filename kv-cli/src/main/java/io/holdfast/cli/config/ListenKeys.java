package io.holdfast.cli.config;

import org.jspecify.annotations.Nullable;

/** A listen address from the configuration file. The host, the port or both may be unset. */
record ListenKeys(@Nullable String host, @Nullable Integer port) {
  private static final int MAX_PORT = 65_535;

  /** Reads the client address from {@code listen}, or from {@code host} and {@code port}. */
  static ListenKeys forClients(SectionReader fields) {
    ListenKeys whole = whole(fields, "listen");
    String host = fields.text("host", "net");
    Integer port = fields.numberOr(0, 0, MAX_PORT, "port");
    Node listen = fields.node("listen");
    if (listen != null && (host != null || port != null)) {
      fields.report(listen, "listen", "conflicts with host and port: use one form or the other");
    }
    return listen == null ? new ListenKeys(host, port) : whole;
  }

  /**
   * Reads the HTTP address from {@code http}, or its port from {@code http_port} or {@code
   * monitor_port}.
   */
  static ListenKeys forHttp(SectionReader fields) {
    Node http = fields.node("http");
    Integer port = fields.numberOr(0, 0, MAX_PORT, "http_port", "monitor_port");
    if (http != null && port != null) {
      fields.report(http, "http", "conflicts with http_port: remove one of them");
    }
    return http == null ? new ListenKeys(null, port) : whole(fields, "http");
  }

  /** Reads the HTTPS address from the key "https", or its port from "https_port". */
  static ListenKeys forHttps(SectionReader fields, ListenKeys http) {
    Node https = fields.node("https");
    Integer port = fields.numberOr(0, 0, MAX_PORT, "https_port");
    if (https != null && port != null) {
      fields.report(https, "https", "conflicts with https_port: remove one of them");
    }
    Node given = https == null ? fields.node("https_port") : https;
    if (given != null && http.port() != null) {
      fields.report(given, "https", "conflicts with http: a node serves one of them");
    }
    return https == null ? new ListenKeys(null, port) : whole(fields, "https");
  }

  private static ListenKeys whole(SectionReader fields, String key) {
    ListenKeys found = fields.optional(node -> parse(fields, node, key), key);
    return found == null ? new ListenKeys(null, null) : found;
  }

  private static ListenKeys parse(SectionReader fields, Node node, String key) {
    String text = fields.text(node, key);
    int colon = text.lastIndexOf(':');
    int port = fields.number(node, text.substring(colon + 1), 0, MAX_PORT, key);
    String host = colon < 0 ? "" : text.substring(0, colon).replaceAll("^\\[|\\]$", "");
    if (colon == 0) {
      throw fields.error(node, key, "has no host before ':': use HOST:PORT or PORT");
    }
    return new ListenKeys(colon < 0 ? null : host, port);
  }
}
