package io.holdfast.config.internal.binding;

import static org.junit.jupiter.api.Assertions.assertEquals;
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
        "DB_PASSWORD",
        "SESSION_KEY",
        "BACKUP_ENC_KEY",
        "mailgun.key",
        "ldap.password.eu",
        "github.token.prod",
        "SIGNING_KEY_2",
        "secrets.mail",
        "headers[Authorization]",
        "api.tokens"
      })
  void shouldTreatCredentialKeyNamesAsSecret(String key) {
    assertTrue(SecretKeys.isSecret(key));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "tokens.lifetime",
        "led.pin",
        "compass",
        "bypass.enabled",
        "cache.key",
        "keys",
        "key",
        "amqp.routingKey",
        "chat.maxTokens",
        "password.min-length",
        "oauth.token-uri"
      })
  void shouldNotTreatKeyNamesThatOnlyResembleCredentialsAsSecret(String key) {
    assertFalse(SecretKeys.isSecret(key));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cannot reach mysql://shop:%s@db:3306/shop in time",
        "cannot reach mysql://shop:x/%s@db/shop in time",
        "cannot reach nats://%s@kv in time",
        "cannot reach jdbc:oracle:thin:shop/%s@db:1521:xe in time",
        "cannot send Bearer %s in time",
        "cannot send Authorization: Basic %s in time",
        "cannot use password=%s in time",
        "cannot use {\"apiKey\": \"a \\\" %s\"} in time",
        "cannot use <password>a %s</password> in time",
        "cannot use token: '%s' in time",
        "cannot use <property name=\"password\" value=\"%s\"/> in time",
        "cannot use - name: DB_PASSWORD\n  value: %s in time",
        "cannot use {\"name\": \"API_KEY\", \"value\": \"%s\"} in time",
        "cannot run mysql --password %s in time",
        "cannot run [\"mysql\", \"--password\", \"%s\"] in time",
        "cannot run args:\n  - --password\n  - %s\n  - --verbose in time",
        "cannot use -----BEGIN PRIVATE KEY-----\n%s\n-----END PRIVATE KEY----- in time"
      })
  void shouldMaskOnlyTheSecretInAMessage(String form) {
    String message = form.replace("%s", "Zq81x");
    String masked = SecretKeys.mask(message);

    assertTrue(SecretKeys.containsSecret(message));
    assertFalse(masked.contains("Zq81x"), masked);
    assertTrue(masked.matches("(?s)cannot .*\\(secret\\).* in time"), masked);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Unexpected token: '}' in column 7",
        "the Bearer token has expired",
        "404 from https://registry:8443/@scope/name",
        "duplicate key: 7",
        "name: HOST\nvalue: db",
        "mysql --password --host db",
        "[\"mysql\", \"--password\", \"--host\", \"db\"]",
        "- --password\n- \"--host\"",
        "max_tokens=512 is too small"
      })
  void shouldNotMaskAMessageWithoutSecrets(String message) {
    assertFalse(SecretKeys.containsSecret(message));
    assertEquals(message, SecretKeys.mask(message));
  }
}
