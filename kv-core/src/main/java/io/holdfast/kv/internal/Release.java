package io.holdfast.kv.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Identifies the running build. */
public final class Release {
  /** Written into kv-node by {@code build/commit}, so a new commit recompiles few modules. */
  private static final String COMMIT = "/META-INF/holdfast/commit";

  private Release() {}

  /**
   * Returns the version in the manifest of a class's jar, followed by the commit if it is known, as
   * in {@code 1.2.0+0123abcd}. Empty if the class is not in a jar.
   */
  public static Optional<String> of(Class<?> type) {
    return Optional.ofNullable(type.getPackage().getImplementationVersion())
        .map(version -> version + commit(type).map(id -> "+" + id).orElse(""));
  }

  private static Optional<String> commit(Class<?> type) {
    try (InputStream in = type.getResourceAsStream(COMMIT)) {
      return Optional.ofNullable(
              in == null ? null : new String(in.readNBytes(8), StandardCharsets.US_ASCII))
          .filter(id -> id.matches("\\p{XDigit}{8}"));
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }
}
