package io.holdfast.cli.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.cli.CommandsOnAServer;
import io.holdfast.config.ConfigWriter;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.simulation.support.Seeds;
import io.holdfast.simulation.support.TestDepth;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.FileSystemResource;

/** Imports a generated file, edits it, imports it again, and compares what Spring binds. */
@Tag("extended")
class ReimportPropertyTest {
  private static final int SEEDS = Seeds.count(TestDepth.of(4, 200));

  /** Commands are slow, so each file has several independent parts. */
  private static final int GATES = 5;

  /** What a service binds. */
  public record Gate(
      int maxRetries,
      List<String> matchRules,
      List<User> users,
      List<List<String>> grid,
      Map<String, Integer> limits) {}

  /** A list element with optional parts. */
  public record User(String name, boolean admin, List<String> roles, Map<String, Integer> limits) {}

  @TempDir Path directory;
  private SplittableRandom random = new SplittableRandom(0);

  @Test
  void shouldBindTheEditedFile() throws Exception {
    try (var config = new CommandsOnAServer("config")) {
      for (int seed = Seeds.OFFSET; seed < Seeds.OFFSET + SEEDS; seed++) {
        random = new SplittableRandom(seed);
        Bucket bucket = config.store().createBucket(BucketConfig.of("seed" + seed));
        importTwice(config, bucket, directory.resolve(seed % 2 == 0 ? "a.yml" : "a.properties"));
        config.store().deleteBucket(bucket.name());
      }
    }
  }

  private void importTwice(CommandsOnAServer config, Bucket bucket, Path file) throws Exception {
    List<Draft> gates = Stream.generate(Draft::new).limit(GATES).toList();
    String before = write(file, gates);
    config.done("import", bucket.name(), file.toString());
    gates.forEach(Draft::editLists);
    String files = bucket.name() + ":\n" + before + "\n" + write(file, gates) + "\n";

    config.done("import", bucket.name(), file.toString());
    Map<String, Object> merged = values(bucket);
    config.done("import", bucket.name(), file.toString(), "--replace");

    var loader =
        isYaml(file) ? new YamlPropertySourceLoader() : new PropertiesPropertySourceLoader();
    Map<String, Gate> expected = bind(loader.load("file", new FileSystemResource(file)).get(0));
    // The text of a map has its order.
    assertEquals(
        expected.toString(), bind(new MapPropertySource("bucket", merged)).toString(), files);
    assertEquals("no changes\n", config.printed(), files);
  }

  private static Map<String, Object> values(Bucket bucket) throws InterruptedException {
    var snapshot = ConfigWriter.on(bucket).snapshot();
    var values = new LinkedHashMap<String, Object>();
    snapshot.orderedKeys().forEach(key -> values.put(key, snapshot.get(key).orElseThrow()));
    return values;
  }

  private static Map<String, Gate> bind(PropertySource<?> source) {
    return new Binder(ConfigurationPropertySources.from(source))
        .bind("gates", Bindable.mapOf(String.class, Gate.class))
        .get();
  }

  /** Removes, inserts or replaces an element, or leaves the list as it is. */
  private void edit(List<Object> list, Supplier<Object> element) {
    int index = random.nextInt(list.size());
    if (random.nextBoolean()) {
      list.remove(index);
    }
    if (random.nextBoolean()) {
      list.add(index, element.get());
    }
  }

  private Object user() {
    var user =
        new TreeMap<String, Object>(
            Map.of("admin", true, "roles", some(this::text), "limits", limits()));
    user.keySet().removeIf(name -> random.nextBoolean());
    user.put("name", text());
    return user;
  }

  private Object limits() {
    return new TreeMap<>(
        Map.of(pick("a", "[404]", "[/**]"), random.nextInt(9), pick("[eu.west]", "[/api/**]"), 1));
  }

  private Object shuffledLimits() {
    var names = new ArrayList<>(List.of("a", "[404]", "[/**]", "[eu.west]", "[/api/**]"));
    var limits = new LinkedHashMap<String, Integer>();
    while (!names.isEmpty()) {
      limits.put(names.remove(random.nextInt(names.size())), random.nextInt(9));
    }
    return limits;
  }

  private Object text() {
    return pick("a", "b c", "Path=/x/**", "GET,POST");
  }

  /** One gate of a file. Its map gets a new order each time it is written. */
  private final class Draft {
    private final List<Object> rules = some(() -> text());
    private final List<Object> users = some(() -> user());
    private final List<Object> grid = some(() -> some(() -> text()));

    private final String retries = pick("max-retries", "maxRetries", "max_retries");
    private final String rulesName = pick("match-rules", "matchRules");

    void editLists() {
      edit(rules, () -> text());
      edit(users, () -> user());
      edit(grid, () -> some(() -> text()));
    }

    Object tree() {
      var gate = new TreeMap<>(Map.of("users", users, "grid", grid, "limits", shuffledLimits()));
      gate.put(retries, random.nextInt(9));
      gate.put(rulesName, rules);
      return gate;
    }
  }

  private static String write(Path file, List<Draft> drafts) throws IOException {
    var gates = new TreeMap<String, Object>();
    drafts.forEach(draft -> gates.put("g" + gates.size(), draft.tree()));
    String text = isYaml(file) ? "gates: " + yaml(gates) : properties("gates", gates);
    Files.writeString(file, text);
    return text;
  }

  private static boolean isYaml(Path file) {
    return file.toString().endsWith(".yml");
  }

  private static String yaml(Object node) {
    if (node instanceof Map<?, ?> map) {
      var entries = new StringJoiner(", ", "{", "}");
      map.forEach((key, value) -> entries.add(yaml(key) + ": " + yaml(value)));
      return entries.toString();
    }
    if (node instanceof List<?> list) {
      return list.stream().map(ReimportPropertyTest::yaml).toList().toString();
    }
    return node instanceof String ? "'" + node + "'" : node.toString();
  }

  private static String properties(String name, Object node) {
    var text = new StringBuilder();
    if (node instanceof Map<?, ?> map) {
      map.forEach(
          (key, value) -> text.append(properties((name + "." + key).replace(".[", "["), value)));
    } else if (node instanceof List<?> list) {
      for (int i = 0; i < list.size(); i++) {
        text.append(properties(name + "[" + i + "]", list.get(i)));
      }
    } else {
      return name + "=" + node + "\n";
    }
    return text.isEmpty() ? name + "=\n" : text.toString();
  }

  private List<Object> some(Supplier<Object> next) {
    var list = new ArrayList<>();
    for (int i = random.nextInt(3); i >= 0; i--) {
      list.add(next.get());
    }
    return list;
  }

  private String pick(String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
