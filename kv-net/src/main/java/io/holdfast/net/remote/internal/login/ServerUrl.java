package io.holdfast.net.remote.internal.login;

import io.holdfast.kv.InvalidArgumentException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A validated server URL.
 *
 * @param text the URL as given
 * @param host the host name or address, without IPv6 brackets
 */
public record ServerUrl(String text, String host, int port) {
  private static final String EXPECTED = "expected nats://HOST:PORT, such as nats://127.0.0.1:4222";
  private static final Set<String> SCHEMES = Set.of("nats", "tls", "opentls", "ws", "wss");
  private static final Pattern HOST = Pattern.compile("[\\p{L}\\p{N}._%-]+");
  private static final Pattern ADDRESS_OF_IPV6 = Pattern.compile("[\\p{XDigit}:.]+(%[^\\]]+)?");
  private static final Pattern IPV4 = Pattern.compile("[\\d.]+");
  private static final Pattern PORT = Pattern.compile("\\d{1,5}");
  private static final Pattern LOGIN = Pattern.compile("\\s*(\\w+://)?[^/@]*@");
  private static final String DEFAULT_PORT = "4222";

  /**
   * Parses a URL. The scheme and port are optional.
   *
   * @throws InvalidArgumentException if the URL is malformed
   */
  public static ServerUrl of(String text) {
    if (text.isBlank()) {
      throw new InvalidArgumentException("the server's URL is empty: " + EXPECTED);
    }
    int mark = text.indexOf("://");
    String scheme = mark < 0 ? "nats" : text.substring(0, mark).toLowerCase(Locale.ROOT);
    if (!SCHEMES.contains(scheme)) {
      throw invalid(text, "it begins with '" + scheme + "://'");
    }
    String authority = authority(text);
    if (authority.lastIndexOf('@') < 0 && text.indexOf('@') >= 0) {
      throw invalid(text, "in its credentials write %2F for '/', %3F for '?' and %23 for '#'");
    }
    String address = authority.substring(authority.lastIndexOf('@') + 1);
    return address.startsWith("[") ? bracketed(text, address) : plain(text, address);
  }

  /** Parses comma-separated URLs. A comma in the credentials of a URL is not a separator. */
  public static List<ServerUrl> listOf(String text) {
    var urls = new ArrayList<ServerUrl>();
    String rest = text;
    while (true) {
      Matcher login = LOGIN.matcher(rest);
      int comma = rest.indexOf(',', login.lookingAt() ? login.end() : 0);
      urls.add(of((comma < 0 ? rest : rest.substring(0, comma)).strip()));
      if (comma < 0) {
        return urls;
      }
      rest = rest.substring(comma + 1);
    }
  }

  private static String authority(String text) {
    return text.substring(afterScheme(text)).split("[/?#]", 2)[0];
  }

  private static int afterScheme(String text) {
    int mark = text.indexOf("://");
    return mark < 0 ? 0 : mark + 3;
  }

  private static ServerUrl plain(String text, String address) {
    int colon = address.indexOf(':');
    if (colon != address.lastIndexOf(':')) {
      throw invalid(text, "it has more than one port; an IPv6 address belongs in brackets");
    }
    String host = colon < 0 ? address : address.substring(0, colon);
    if (!HOST.matcher(host).matches()) {
      throw invalid(
          text, host.isEmpty() ? "the host is missing" : "'" + host + "' is not a valid host name");
    }
    return new ServerUrl(text, host, port(text, colon < 0 ? "" : address.substring(colon)));
  }

  private static ServerUrl bracketed(String text, String address) {
    int end = address.indexOf(']');
    if (end < 0 || !ADDRESS_OF_IPV6.matcher(address.substring(1, end)).matches()) {
      throw invalid(text, "'" + address + "' is not a valid IPv6 address in brackets");
    }
    String rest = address.substring(end + 1);
    if (!rest.isEmpty() && rest.charAt(0) != ':') {
      throw invalid(
          text, "'" + rest + "' follows the address, but only ':' and a port are allowed there");
    }
    return new ServerUrl(text, address.substring(1, end), port(text, rest));
  }

  private static int port(String text, String colonAndPort) {
    String digits = colonAndPort.isEmpty() ? DEFAULT_PORT : colonAndPort.substring(1);
    if (PORT.matcher(digits).matches()) {
      int number = Integer.parseInt(digits);
      if (number >= 1 && number <= 65_535) {
        return number;
      }
    }
    throw invalid(text, "port '" + digits + "' is not a number from 1 to 65535");
  }

  /**
   * Returns the credentials in the URL. They apply to all nodes, because advertised addresses have
   * none.
   *
   * @throws InvalidArgumentException if they contain an invalid percent escape
   */
  public Optional<ClientCredentials> login() {
    String authority = authority(text);
    int end = authority.lastIndexOf('@');
    if (end < 0) {
      return Optional.empty();
    }
    String[] parts = authority.substring(0, end).split(":", 2);
    return Optional.of(
        parts.length == 1
            ? new ClientCredentials.Token(decoded(parts[0]))
            : new ClientCredentials.Password(decoded(parts[0]), decoded(parts[1])));
  }

  private String decoded(String part) {
    try {
      // URLDecoder would turn '+' into a space, which is correct only for forms.
      return URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw invalid(text, "its credentials contain an invalid percent escape; write '%' as %25");
    }
  }

  /** Returns whether both URLs have the same host and port, ignoring case. */
  public boolean isSameServer(ServerUrl other) {
    return host.equalsIgnoreCase(other.host) && port == other.port;
  }

  /** Returns whether the host is an IP address. */
  public boolean isAddress() {
    return host.indexOf(':') >= 0 || IPV4.matcher(host).matches();
  }

  /** Returns a URL with the same scheme for {@code address}, given as {@code HOST:PORT}. */
  public ServerUrl sibling(String address) {
    return of(text.substring(0, afterScheme(text)) + address);
  }

  /** Returns whether the scheme requires TLS with certificate verification. */
  public boolean encrypted() {
    String lower = text.toLowerCase(Locale.ROOT);
    return lower.startsWith("tls://") || lower.startsWith("wss://");
  }

  private static InvalidArgumentException invalid(String text, String description) {
    return new InvalidArgumentException(
        "server URL '" + withoutLogin(text) + "': " + description + "; " + EXPECTED);
  }

  private static String withoutLogin(String text) {
    return text.replaceFirst("^((?:[^:/]*://)?).*@", "$1***@");
  }

  /** Returns the URL with credentials masked. */
  @Override
  public String toString() {
    return withoutLogin(text);
  }
}
