package io.holdfast.cli.support;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.internal.TextDecoder;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.tls.ClientTls;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Authentication and TLS options for client commands. Secrets come from files or the environment,
 * because other users of the machine can see arguments.
 */
final class LoginOptions {
  /** Matches the name of each environment variable that these options read. */
  static final String VARIABLES = "HOLDFAST_(USER|APP|PASSWORD|TOKEN|NKEY|CREDS|JS_DOMAIN|TLS_.*)";

  @Option(
      names = "--user",
      paramLabel = "NAME",
      description =
          "Log in as this user (HOLDFAST_USER), with the password in HOLDFAST_PASSWORD or"
              + " --password-file.")
  private @Nullable String user;

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "File whose first line is the password.")
  private @Nullable Path passwordFile;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "Log in with the token on the first line of this file (HOLDFAST_TOKEN).")
  private @Nullable Path tokenFile;

  @Option(
      names = "--nkey",
      paramLabel = "FILE",
      description = "Log in with the nkey whose seed is in this file (HOLDFAST_NKEY).")
  private @Nullable Path nkey;

  @Option(
      names = "--creds",
      paramLabel = "FILE",
      description = "Log in to a NATS server with this credentials file (HOLDFAST_CREDS).")
  private @Nullable Path credentials;

  @Option(
      names = "--tls-ca",
      paramLabel = "FILE",
      description =
          "Use TLS and trust the CA certificates in this PEM file (HOLDFAST_TLS_CA)."
              + " Without it, a tls:// URL uses the JVM's trust store.")
  private @Nullable Path authorities;

  @Option(
      names = "--tls-cert",
      paramLabel = "FILE",
      description = "Client certificate in PEM format (HOLDFAST_TLS_CERT); requires --tls-key.")
  private @Nullable Path certificate;

  @Option(
      names = "--tls-key",
      paramLabel = "FILE",
      description = "Private key of the client certificate, in PEM format (HOLDFAST_TLS_KEY).")
  private @Nullable Path key;

  @Option(
      names = "--tls-first",
      description = "Start with the TLS handshake, for servers configured with handshake_first.")
  private boolean first;

  @Option(
      names = "--js-domain",
      paramLabel = "NAME",
      description = "JetStream domain of the buckets on a NATS server (HOLDFAST_JS_DOMAIN).")
  private @Nullable String domain;

  private String variablePrefix = "HOLDFAST_";

  /** Kept because a pipe can be read only once. */
  private @Nullable String firstSecret;

  /** Returns options without flags that read variables such as {@code <prefix>USER}. */
  static LoginOptions fromEnvironment(String prefix) {
    var options = new LoginOptions();
    options.variablePrefix = prefix;
    return options;
  }

  /** Applies these options. A login flag overrides every login method set in the environment. */
  void applyTo(RemoteOptions.Builder options) {
    login(options);
    encrypt(options);
    Optional.ofNullable(or(domain, "HOLDFAST_JS_DOMAIN")).ifPresent(options::jetStreamDomain);
  }

  /** Returns the name of the user who logs in, or null for another login method. */
  @Nullable String user() {
    return hasOtherLoginFlag() ? user : or(user, "HOLDFAST_USER");
  }

  /**
   * Returns the application whose own buckets are the default, or null. The variable counts only
   * for the user of that name, because it stays set when a shell loads another login.
   */
  @Nullable String application() {
    String application = environmentUnless(false, "HOLDFAST_APP");
    return application != null && application.equals(user()) ? application : null;
  }

  /** Returns whether a login is set. A client certificate counts as one. */
  boolean isSet() {
    return hasOtherLoginFlag()
        || user != null
        || certificate != null
        || Stream.of("USER", "TOKEN", "NKEY", "CREDS", "TLS_CERT")
            .anyMatch(name -> environmentUnless(false, "HOLDFAST_" + name) != null);
  }

  private boolean hasOtherLoginFlag() {
    return Stream.of(tokenFile, nkey, credentials).anyMatch(Objects::nonNull);
  }

  private void login(RemoteOptions.Builder options) {
    boolean byFlag = hasOtherLoginFlag() || user != null;
    String name = user();
    Supplier<String> token = secret(tokenFile, environmentUnless(byFlag, "HOLDFAST_TOKEN"));
    Path seed = nkey == null ? path(environmentUnless(byFlag, "HOLDFAST_NKEY")) : nkey;
    Path file =
        credentials == null ? path(environmentUnless(byFlag, "HOLDFAST_CREDS")) : credentials;
    List<String> methods = new ArrayList<>();
    add(methods, "a user", name);
    add(methods, "a token", token);
    add(methods, "an nkey", seed);
    add(methods, "credentials", file);
    if (methods.size() > 1) {
      throw new InvalidArgumentException(
          "conflicting login methods, " + String.join(" and ", methods) + ": choose one");
    }
    if (passwordFile != null && name == null) {
      throw new InvalidArgumentException(
          "--password-file needs a user: set --user or HOLDFAST_USER");
    }
    if (name != null) {
      options.user(name, password(name));
    } else if (token != null) {
      options.token(token);
    } else if (seed != null) {
      options.nkey(seed);
    } else if (file != null) {
      options.credentials(file);
    }
  }

  private static void add(List<String> methods, String way, @Nullable Object given) {
    if (given != null) {
      methods.add(way);
    }
  }

  /** Returns a supplier of the file's first line, or else of the fixed value, or else null. */
  private @Nullable Supplier<String> secret(@Nullable Path file, @Nullable String fixed) {
    if (file != null && Files.isRegularFile(file)) {
      // Fail at once, instead of in each connection attempt.
      firstSecret = firstLine(file);
      return () -> firstLine(file);
    }
    if (file == null && fixed == null) {
      return null;
    }
    if (firstSecret == null) {
      firstSecret = file == null ? Objects.requireNonNull(fixed) : firstLine(file);
    }
    String once = firstSecret;
    return () -> once;
  }

  /** Adds the likely cause to a refused login, if the password or token suggests one. */
  UnauthorisedException explain(UnauthorisedException refusal) {
    String secret = user() == null ? "; the token " : "; the password ";
    return Optional.ofNullable(firstSecret)
        .flatMap(SecretText::doubt)
        .map(doubt -> new UnauthorisedException(refusal.getMessage() + secret + doubt))
        .orElse(refusal);
  }

  private Supplier<String> password(String name) {
    Supplier<String> found = secret(passwordFile, environmentUnless(false, "HOLDFAST_PASSWORD"));
    if (found == null) {
      throw new InvalidArgumentException(
          "user '"
              + name
              + "' has no password: set "
              + variablePrefix
              + "PASSWORD or --password-file");
    }
    return found;
  }

  private void encrypt(RemoteOptions.Builder options) {
    Path trusted =
        authorities == null ? path(environmentUnless(false, "HOLDFAST_TLS_CA")) : authorities;
    boolean own = certificate != null || key != null;
    Path shown = own ? certificate : path(environmentUnless(false, "HOLDFAST_TLS_CERT"));
    Path secret = own ? key : path(environmentUnless(false, "HOLDFAST_TLS_KEY"));
    if (trusted != null || shown != null || secret != null || first) {
      options.tls(new ClientTls(trusted, shown, secret, first));
    }
  }

  private @Nullable String or(@Nullable String flag, String variable) {
    return flag == null ? environmentUnless(false, variable) : flag;
  }

  /** Returns an environment variable, or null if it is overridden, unset or empty. */
  private @Nullable String environmentUnless(boolean overridden, String variable) {
    String value = overridden ? null : System.getenv(variable.replace("HOLDFAST_", variablePrefix));
    return value == null || value.isEmpty() ? null : value;
  }

  private static @Nullable Path path(@Nullable String name) {
    return name == null ? null : Path.of(name);
  }

  private static String firstLine(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      String line = TextDecoder.firstLine(file.toString(), in);
      if (line.isEmpty()) {
        throw new InvalidArgumentException(
            file + " has an empty first line; expected a password or token");
      }
      return line;
    } catch (IOException e) {
      throw new InvalidArgumentException(
          file + " cannot be read: specify a file whose first line is the password or token", e);
    }
  }
}
