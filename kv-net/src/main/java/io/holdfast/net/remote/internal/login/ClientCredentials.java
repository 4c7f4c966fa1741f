package io.holdfast.net.remote.internal.login;

import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.internal.tls.KeyFiles;
import io.nats.client.AuthHandler;
import io.nats.client.Options;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The credentials of a client connection. Thread-safe. {@code toString} omits secrets. */
public sealed interface ClientCredentials {
  /** Adds these credentials to the jnats options. */
  void applyTo(Options.Builder jnats);

  record Password(String user, String password) implements ClientCredentials {
    @Override
    public void applyTo(Options.Builder jnats) {
      jnats.userInfo(user.toCharArray(), password.toCharArray());
    }

    @Override
    public String toString() {
      return "Password[" + user + "]";
    }
  }

  record Token(String token) implements ClientCredentials {
    @Override
    public void applyTo(Options.Builder jnats) {
      jnats.token(token.toCharArray());
    }

    @Override
    public String toString() {
      return "Token[not shown]";
    }
  }

  /** A password or token that is requested for each connection. */
  record Supplied(@Nullable String user, Supplier<String> secret) implements ClientCredentials {
    @Override
    public void applyTo(Options.Builder jnats) {
      (user == null ? new Token(current()) : new Password(user, current())).applyTo(jnats);
    }

    private String current() {
      try {
        return Objects.requireNonNull(secret.get(), "it returned null");
      } catch (RuntimeException e) {
        throw new UnauthorisedException(
            "cannot log in, because the supplier of the %s failed: %s"
                .formatted(user == null ? "token" : "password", e));
      }
    }

    @Override
    public String toString() {
      return user == null ? "Token[not shown]" : "Password[" + user + "]";
    }
  }

  /**
   * An nkey that signs the server's nonce. Each new connection uses the current contents of the
   * file.
   */
  record Key(KeyFiles<UserKey> file) implements ClientCredentials, AuthHandler {
    /** Loads a seed file. */
    public static Key ofSeed(Path file) {
      return new Key(new KeyFiles<>(List.of(file), () -> UserKey.ofSeed(file)));
    }

    /** Loads a NATS credentials file, which contains a JWT and a seed. */
    public static Key ofCredentials(Path file) {
      return new Key(new KeyFiles<>(List.of(file), () -> UserKey.ofCredentials(file)));
    }

    @Override
    public void applyTo(Options.Builder jnats) {
      jnats.authHandler(this);
    }

    @Override
    public byte[] sign(byte[] nonce) {
      return file.newest().seed().sign(nonce);
    }

    @Override
    public char[] getID() {
      return file.newest().seed().publicKey().toCharArray();
    }

    @Override
    public char[] getJWT() {
      return file.newest().jwt().toCharArray();
    }

    @Override
    public String toString() {
      return "Key[not shown]";
    }
  }
}
