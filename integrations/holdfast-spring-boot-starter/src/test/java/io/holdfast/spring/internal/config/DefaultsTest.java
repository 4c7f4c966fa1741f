package io.holdfast.spring.internal.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

class DefaultsTest {
  record Fixed(boolean on, String url) {}

  public static class Feature {
    public boolean isOn() {
      return false;
    }
  }

  public static class Shop extends Feature {
    public Feature getFeature() {
      return new Feature();
    }

    public Fixed getFixed() {
      return new Fixed(false, "url");
    }

    public Map<String, Feature> getTenants() {
      return Map.of("a", new Feature());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "my.shop.on, true",
    "my.shop.feature.on, true",
    "my.shop.fixed.on, false",
    "my.shop.tenants.a.on, false",
    "my.shop.tenants[a].on, false"
  })
  void shouldSetOnlyAPropertyOfAMutableObjectInPlace(String key, boolean expected) {
    assertEquals(
        expected, Defaults.isSetInPlace(new Shop(), ConfigurationPropertyName.of("my.shop"), key));
  }
}
