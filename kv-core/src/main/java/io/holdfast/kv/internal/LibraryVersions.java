package io.holdfast.kv.internal;

import io.holdfast.kv.InvalidArgumentException;
import java.util.List;

/** Explains linkage errors that come from a library whose version the application manages. */
public final class LibraryVersions {
  private record Library(String javaPackage, String artifact, String minimum) {}

  private static final List<Library> LIBRARIES =
      List.of(
          new Library("io.nats.", "io.nats:jnats", "2.25.3"),
          new Library("io.netty.", "io.netty:netty-*", "4.1.128"),
          new Library("io.github.resilience4j.", "io.github.resilience4j:resilience4j-*", "2.2.0"),
          new Library("com.fasterxml.jackson.", "jackson-core and jackson-jr-objects", "2.19"),
          new Library("io.micrometer.", "io.micrometer:micrometer-*", "1.15"),
          new Library("com.google.protobuf.", "com.google.protobuf:protobuf-java", "3.25"),
          new Library("com.alipay.sofa.jraft.", "com.alipay.sofa:jraft-core", "1.4.1"));

  private LibraryVersions() {}

  /** Returns an exception that names the required version, or rethrows an unrelated error. */
  public static InvalidArgumentException explain(LinkageError error) {
    String missing = String.valueOf(error.getMessage()).replace('/', '.');
    for (Library library : LIBRARIES) {
      if (missing.contains(library.javaPackage)) {
        return new InvalidArgumentException(
            "Holdfast needs %s %s or later, but the class path has an older version or none (missing: %s): set the version in your dependency management"
                .formatted(library.artifact, library.minimum, missing),
            error);
      }
    }
    throw error;
  }
}
