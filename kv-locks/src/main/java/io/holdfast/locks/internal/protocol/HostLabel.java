package io.holdfast.locks.internal.protocol;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the host or container name without a DNS lookup, which can take seconds. */
public final class HostLabel {
  /** The local host name, cut to 100 characters, or {@code unknown}. */
  public static final String HERE = find(System.getenv(), Path.of("/proc/sys/kernel/hostname"));

  private static final int LONGEST = 100;

  private HostLabel() {}

  static String find(Map<String, String> environment, Path kernel) {
    return Stream.concat(
            Stream.of("HOSTNAME", "COMPUTERNAME")
                .flatMap(name -> Optional.ofNullable(environment.get(name)).stream()),
            Stream.of(kernel).filter(Files::isReadable).map(HostLabel::read))
        .map(String::strip)
        .filter(label -> !label.isEmpty())
        .findFirst()
        .map(label -> label.substring(0, Math.min(LONGEST, label.length())))
        .orElse("unknown");
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException unreadable) {
      return "";
    }
  }
}
