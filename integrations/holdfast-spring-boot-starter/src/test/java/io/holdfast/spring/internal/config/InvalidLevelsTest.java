package io.holdfast.spring.internal.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.env.StandardEnvironment;

class InvalidLevelsTest {
  @ParameterizedTest
  @ValueSource(strings = {"${late}", "ENC(c2VjcmV0)", "{cipher}0a1b", "vault:level"})
  void shouldNotWithholdAValueThatMayStillBeResolved(String expression) {
    var environment = new StandardEnvironment();
    var imported = new BucketImport("shop", false);
    environment.getPropertySources().addLast(imported);
    imported.apply(
        Settings.from(Map.of("logging.level.a", expression, "logging.level.b", "warning")),
        environment.getPropertySources());

    imported.invalidLevels.withhold(imported, environment);

    assertEquals(Map.of("logging.level.a", expression), imported.values(environment));
  }
}
