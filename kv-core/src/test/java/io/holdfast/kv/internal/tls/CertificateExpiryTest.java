package io.holdfast.kv.internal.tls;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CertificateExpiryTest {
  @ParameterizedTest
  @CsvSource({"PT5H, PT1H", "P5D, P1D", "P90D, P18D", "P150D, P30D", "P825D, P30D"})
  void shouldBeDueForTheLastFifthOfItsLifetimeAndAtMost30Days(Duration lifetime, Duration notice) {
    Instant end = Instant.EPOCH.plus(lifetime);
    var certificate = new CertificateExpiry(Path.of("node.pem"), false, Instant.EPOCH, end);

    assertFalse(certificate.isDue(end.minus(notice).minusSeconds(1)));
    assertTrue(certificate.isDue(end.minus(notice).plusSeconds(1)));
    assertTrue(certificate.isDue(end.plusSeconds(1)));
  }
}
