package io.holdfast.repository;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.holdfast.kv.internal.logging.HandOff;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the names by which {@link HandOff} recognizes threads that a log must not block. */
class LogDispatchersTest {
  static List<?> prefixes() throws ReflectiveOperationException {
    var field = HandOff.class.getDeclaredField("DISPATCHERS");
    field.setAccessible(true);
    return (List<?>) field.get(null);
  }

  @ParameterizedTest
  @MethodSource("prefixes")
  void shouldNameAnExistingClassOrPackage(String prefix) {
    String resource = prefix.replace('.', '/') + (prefix.endsWith(".") ? "" : ".class");

    assertNotNull(
        HandOff.class.getClassLoader().getResource(resource),
        prefix + " has moved or been renamed: update HandOff.DISPATCHERS");
  }
}
