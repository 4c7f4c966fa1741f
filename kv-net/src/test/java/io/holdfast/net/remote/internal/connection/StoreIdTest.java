package io.holdfast.net.remote.internal.connection;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreIdTest {
  @ParameterizedTest
  @CsvSource({
    "a, d, b, d, true",
    "a, '', b, '', false",
    "a, d, a, '', false",
    "a, d, '', e, false",
    "a, d, nats, '', false",
    "standalone, d, standalone, e, true",
    "standalone, d, standalone, '', false",
    "standalone, d, a, d, false",
    "standalone, d, a, e, true",
    "standalone, '', a, e, false"
  })
  void shouldDifferOnlyIfThatIsCertain(
      String cluster,
      String directory,
      String otherCluster,
      String otherDirectory,
      boolean differs) {
    var one = new StoreId(cluster, directory);
    var other = new StoreId(otherCluster, otherDirectory);
    assertEquals(differs, one.differsFrom(other));
    assertEquals(differs, other.differsFrom(one));
  }
}
