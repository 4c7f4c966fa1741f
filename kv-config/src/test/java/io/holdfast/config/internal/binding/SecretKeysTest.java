package io.holdfast.config.internal.binding;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretKeysTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "db.password",
        "db.pass",
        "db.pwd",
        "smtp.dbPass",
        "apiKey",
        "api.key",
        "stripe_api.key",
        "aws.secret.key",
        "auth.token",
        "private-key",
        "DB_PASSWORD"
      })
  void shouldHide(String key) {
    assertTrue(SecretKeys.isSecret(key));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"tokens.lifetime", "led.pin", "compass", "bypass.enabled", "cache.key", "keys"})
  void shouldShow(String key) {
    assertFalse(SecretKeys.isSecret(key));
  }
}
