package io.holdfast.kv.internal.tls;

import io.holdfast.kv.InvalidArgumentException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Builds error messages for unusable certificate and key files. */
public final class PemFiles {
  private PemFiles() {}

  /** Checks that {@code file} is readable, unless it is null. */
  public static void require(String what, @Nullable Path file) {
    if (file != null && !Files.isReadable(file)) {
      throw new InvalidArgumentException(
          "TLS "
              + what
              + " file "
              + file
              + (Files.exists(file) ? " cannot be read by this user" : " does not exist")
              + ": specify a readable PEM file");
    }
  }

  /** Creates an exception for files that could not be parsed. Null paths are ignored. */
  public static InvalidArgumentException unusable(Throwable failure, @Nullable Path... files) {
    return new InvalidArgumentException(
        "TLS files "
            + Arrays.stream(files)
                .filter(Objects::nonNull)
                .map(String::valueOf)
                .collect(Collectors.joining(" and "))
            + " cannot be used: "
            + cause(failure)
            + "; expected certificates and an unencrypted key in PEM format (PKCS #8, PKCS #1 or SEC 1)",
        failure);
  }

  private static String cause(Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
  }
}
