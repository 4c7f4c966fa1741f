package io.holdfast.cli.settings.format;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.simulation.support.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.io.FileSystemResource;

/** Compares imports and exports of generated files with what Spring Boot reads from them. */
@Tag("extended")
class SpringDifferentialTest {
  private static final int SEEDS = Seeds.count(100);
  private static final String[] PIECES =
      ("NO|yes|Off|y|null|~|true|0|7|010|1_000|08:15|23:59|1.10|2.5|1e3|0x1F|0b1|.inf|2031-02-03|a"
              + "|b c|ä|ß|€|𝄞| |,|:|: | #|=|<<|-|!|&|*|'|\"|\\|\n|\r|\t|[|]|{|}|%|@|`|>|\u0085"
              + "|\u2028|\u00A0|\uFEFF|\u0001")
          .split("\\|", -1);
  private static final String[] NAMES = {"a", "on", "No", "null", "1", "010", "1_0", "größe", "="};
  private static final String[] ELEMENTS = {"a", "b c", "Path=/x/**", "PUT,HEAD", " p", "", "ü"};
  private static final String[] CONDITIONS = {
    "dev", "eu", "live", "!dev", "dev,eu", "dev & eu", "live | (eu & !dev)", "default", "!(dev|eu)"
  };

  /** What a service binds. */
  public record Shop(
      String displayName,
      List<String> hosts,
      List<Route> routes,
      List<List<String>> grid,
      Map<String, String> limits) {}

  /** Has a short form, like the filters of Spring Cloud Gateway. */
  public record Route(String id, List<String> verbs) {
    public static Route valueOf(String id) {
      return new Route(id, List.of("short"));
    }
  }

  @TempDir Path directory;
  private Random random = new Random(0);

  @ParameterizedTest
  @EnumSource(names = {"PROPERTIES", "YAML"})
  void shouldExportWhatSpringReadsUnchanged(SettingsFormat format) throws IOException {
    var loader =
        format == SettingsFormat.YAML
            ? new YamlPropertySourceLoader()
            : new PropertiesPropertySourceLoader();
    for (int seed = 0; seed < 10 * SEEDS; seed++) {
      random = new Random(seed * 7919L);
      var settings = new TreeMap<String, String>();
      for (int i = 0; i < 6; i++) {
        settings.put(
            String.join(".", some(() -> pick(NAMES))), String.join("", some(() -> pick(PIECES))));
      }
      String text = format.write(settings);
      Path file = Files.writeString(directory.resolve("export"), text);

      var source =
          (EnumerablePropertySource<?>) loader.load("it", new FileSystemResource(file)).get(0);
      var read = new TreeMap<String, String>();
      for (String name : source.getPropertyNames()) {
        read.put(name, String.valueOf(source.getProperty(name)));
      }
      assertEquals(settings, read, "seed " + seed + ":\n" + text);
      assertEquals(
          settings, new SettingsFiles(format, note -> {}).read(file.toString(), List.of()));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"PROPERTIES", "YAML"})
  void shouldImportWhatSpringBinds(SettingsFormat format) throws IOException {
    String extension = format == SettingsFormat.YAML ? ".yml" : ".properties";
    for (int seed = 0; seed < SEEDS; seed++) {
      random = new Random(seed * 7919L);
      String main = write(format, Map.of("spring.profiles.group.live", "eu")) + documents(format);
      String sibling = write(format, Map.of("shop", shop()));
      Path file = Files.writeString(directory.resolve("app" + extension), main);
      Files.writeString(directory.resolve("app-eu" + extension), sibling);
      String[] profiles = pick("default", "dev", "eu", "dev,eu", "live", "live,dev").split(",", -1);

      var imported = new SettingsFiles(format, note -> {}).read(file.toString(), List.of(profiles));

      var bucket = new MapPropertySource("bucket", new HashMap<>(imported));
      assertEquals(
          bind(bootBinder(file, profiles)),
          bind(new Binder(ConfigurationPropertySources.from(bucket))),
          "seed %d, %s:%n%s%napp-eu:%n%s%n%s"
              .formatted(seed, List.of(profiles), main, sibling, imported));
    }
  }

  private static Binder bootBinder(Path file, String[] profiles) {
    var environment = new AbstractEnvironment() {};
    Map<String, Object> arguments =
        Map.of(
            "spring.config.location",
            "file:" + file,
            "spring.profiles.active",
            String.join(",", profiles));
    environment.getPropertySources().addFirst(new MapPropertySource("arguments", arguments));
    ConfigDataEnvironmentPostProcessor.applyTo(environment);
    return new Binder(ConfigurationPropertySources.from(environment.getPropertySources()));
  }

  private static Shop bind(Binder binder) {
    return binder.bindOrCreate("shop", Shop.class);
  }

  private String documents(SettingsFormat format) {
    var text = new StringBuilder();
    for (Map<String, Object> shop : some(this::shop)) {
      var document = new LinkedHashMap<String, Object>();
      if (random.nextInt(3) > 0) {
        document.put(
            "spring.config.activate.on-profile",
            random.nextBoolean() ? pick(CONDITIONS) : some(() -> pick("dev", "!eu", "live")));
      }
      document.put("shop", shop);
      text.append(
              format == SettingsFormat.YAML
                  ? "---\n"
                  : pick("#---\n", "!---\n", "#--- \n\n", "# a\n\n#---\n", "! a\n#---\n"))
          .append(write(format, document));
    }
    return text.toString();
  }

  private Map<String, Object> shop() {
    var shop = new TreeMap<String, Object>();
    shop.put(pick("displayName", "display-name", "display_name"), pick(ELEMENTS));
    shop.put("hosts", random.nextInt(4) == 0 ? pick("x, y", "") : texts());
    shop.put("routes", some(this::route));
    shop.put("grid", some(this::texts));
    shop.put("limits", Map.of(pick("a", "b", "[eu.west]", "[/api]", "[404]"), pick(ELEMENTS)));
    shop.keySet().removeIf(name -> random.nextInt(3) == 0);
    return shop;
  }

  private Object route() {
    return random.nextInt(3) == 0
        ? pick("Retry=3", "Method=PUT,HEAD")
        : new TreeMap<>(Map.of("id", pick(ELEMENTS), "verbs", texts()));
  }

  private List<String> texts() {
    return some(() -> pick(ELEMENTS));
  }

  private String write(SettingsFormat format, Map<String, Object> document) {
    return format == SettingsFormat.YAML ? yaml(document) + "\n" : properties("", document);
  }

  private static String yaml(Object node) {
    if (node instanceof Map<?, ?> map) {
      var entries = new StringJoiner(", ", "{", "}");
      map.forEach((key, value) -> entries.add(yaml(key) + ": " + yaml(value)));
      return entries.toString();
    }
    return node instanceof List<?> list
        ? list.stream().map(SpringDifferentialTest::yaml).toList().toString()
        : "'" + node + "'";
  }

  private String properties(String name, Object node) {
    var text = new StringBuilder();
    if (node instanceof Map<?, ?> map) {
      map.forEach((key, value) -> {
        String dot = name.isEmpty() || key.toString().startsWith("[") ? "" : ".";
        text.append(properties(name + dot + key, value));
      });
    } else if (!(node instanceof List<?> list)) {
      text.append(name).append(pick("=", " = ", ": ")).append(escaped(node)).append('\n');
    } else if (list.stream().allMatch(String.class::isInstance) && random.nextBoolean()) {
      var elements = list.stream().map(each -> escaped(each).replace(",", "\\,")).toList();
      text.append(name).append("[]=").append(String.join(pick(",", ", "), elements)).append('\n');
    } else {
      for (int i = 0; i < list.size(); i++) {
        text.append(properties(name + "[" + i + "]", list.get(i)));
      }
    }
    return text.toString();
  }

  private static String escaped(Object value) {
    return value.toString().replace(" ", "\\ ").replace("ü", "\\u00fc");
  }

  private <T> List<T> some(Supplier<T> next) {
    var list = new ArrayList<T>();
    for (int i = random.nextInt(3); i >= 0; i--) {
      list.add(next.get());
    }
    return list;
  }

  private String pick(String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
