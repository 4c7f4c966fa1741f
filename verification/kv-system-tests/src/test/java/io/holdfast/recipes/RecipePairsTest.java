package io.holdfast.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.jr.ob.JSON;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.holdfast.cli.InProcessCli;
import io.holdfast.cli.config.ServerConfig;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.Leases;
import io.holdfast.locks.LocksOptions;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.node.HoldfastNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Crosses every {@link Recipe} with restores, the generated user, bucket names and status. */
@Timeout(180)
@Tag("extended")
class RecipePairsTest {
  /** The packages that take a store but are not recipes. Every other one is searched. */
  private static final String NOT_RECIPES =
      "io\\.holdfast\\.((kv|net|raft|node|console|cli|bench|testkit|simulation|junit|spring)\\b|.*\\.internal\\b).*";

  private final ThreadScheduler scheduler = ThreadScheduler.create("recipes");
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final List<RecipeClient> clients = new ArrayList<>();
  private LocksOptions options = LocksOptions.on(scheduler).closeTimeout(Duration.ofMillis(200));

  @TempDir Path directory;

  @AfterEach
  void close() throws Exception {
    threads.shutdownNow();
    clients.forEach(RecipeClient::close);
    for (AutoCloseable resource : opened) {
      resource.close();
    }
    scheduler.close();
  }

  /** A recipe is opened on a store or bucket, or is an interface that such a type makes by name. */
  @Test
  void shouldCoverEveryPublicRecipeType() {
    var recipes = new HashSet<Class<?>>();
    for (var imported :
        new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(
                place -> !place.asURI().toString().replace('/', '.').matches(".*" + NOT_RECIPES))
            .importPackages("io.holdfast")) {
      if (imported.getModifiers().contains(JavaModifier.PUBLIC) && opensOnAStore(imported)) {
        Class<?> type = imported.reflect();
        recipes.add(type);
        Arrays.stream(type.getMethods())
            .filter(RecipePairsTest::makesARecipe)
            .forEach(method -> recipes.add(method.getReturnType()));
      }
    }

    for (Recipe recipe : Recipe.values()) {
      recipe.covers.forEach(type -> assertTrue(recipes.remove(type), "the search misses " + type));
    }
    assertEquals(Set.of(), recipes, "add these to " + Recipe.class.getName());
  }

  private static boolean opensOnAStore(JavaClass type) {
    return type.getCodeUnits().stream()
        .filter(unit -> unit.getModifiers().contains(JavaModifier.PUBLIC))
        .filter(unit -> unit.isConstructor() || unit.getModifiers().contains(JavaModifier.STATIC))
        .flatMap(unit -> unit.getRawParameterTypes().stream())
        .anyMatch(
            each -> each.isEquivalentTo(KeyValueStore.class) || each.isEquivalentTo(Bucket.class));
  }

  /** Observations, subscriptions and bound values are parts of a recipe. */
  private static boolean makesARecipe(Method method) {
    Class<?> made = method.getReturnType();
    return method.getParameterCount() > 0
        && Set.of(String.class, String[].class).contains(method.getParameterTypes()[0])
        && made.isInterface()
        && made.getName().startsWith("io.holdfast.")
        && !Set.of("Observation", "Subscription", "ConfigValue").contains(made.getSimpleName());
  }

  @Test
  void shouldRunEveryRecipeInACustomBucket() throws Exception {
    HoldfastNode node = open(HoldfastNode.builder().memory().listen(0).start());
    Function<Recipe, @Nullable String> bucket = recipe -> "selection-" + recipe.id();
    createSettings(node, bucket);

    startAll(connect(node), bucket, recipe -> {});

    for (var status : node.store().buckets()) {
      assertTrue(status.config().name().startsWith("selection-"), status.config().name());
    }
    assertEquals(lastingLocks(), problems(node, "name", "--lock-threshold=0s"));
    assertEquals(Set.of(), problems(node, "name"));
  }

  @Test
  void shouldRunEveryRecipeAsTheGeneratedApplicationUser() throws Exception {
    run(0, "cluster", "init", "--dir", directory.toString(), "--app", "orders", "127.0.0.1");
    var login = new Properties();
    try (var file = Files.newBufferedReader(directory.resolve("orders.properties"))) {
      login.load(file);
    }
    String password = login.getProperty("holdfast.password");
    Path passwordFile = Files.writeString(directory.resolve("password"), password);
    var access = ServerConfig.read(directory.resolve("n1/users.conf")).access();
    HoldfastNode node = open(HoldfastNode.builder().memory().listen(0).access(access).start());
    var remote = RemoteOptions.to(node.url().orElseThrow()).user("orders", password);
    createSettings(node, RecipePairsTest::defaultBucket);

    startAll(
        open(RemoteStore.connect(remote.build())), RecipePairsTest::defaultBucket, recipe -> {});

    assertEquals(
        lastingLocks(),
        problems(
            node,
            "name",
            "--lock-threshold=0s",
            "--user=orders",
            "--password-file=" + passwordFile));
  }

  /** The old clients never reach the new server, so only their deadlines stop them. */
  @Test
  @Tag("G46")
  void shouldStartEveryRecipeAfterARestoreOnlyOnceItsOldHolderHasStopped() throws Exception {
    options = options.leaseTtl(Duration.ofSeconds(20)); // More than the least delay.
    Function<Recipe, @Nullable String> bucket =
        recipe -> recipe == Recipe.LEASE ? "short-leases" : defaultBucket(recipe);
    Path backup = directory.resolve("backup");
    Path restored = directory.resolve("restored");
    HoldfastNode old = open(HoldfastNode.builder().memory().listen(0).start());
    createSettings(old, bucket);
    KeyValueStore oldStore = connect(old);
    open(Leases.on(oldStore, options)).grant(Duration.ofDays(1)).put("uploads.7", Bytes.EMPTY);
    Map<Recipe, BooleanSupplier> oldHolders = startAll(oldStore, bucket, recipe -> {});
    run(0, "backup", backup.toString(), "--url", old.url().orElseThrow());
    old.halt();

    var report =
        JSON.std.mapFrom(run(0, "restore", backup.toString(), "--data=" + restored, "--json"));
    HoldfastNode node = open(HoldfastNode.builder().data(restored).listen(0).start());

    assertEquals(20_000, report.get("lock_delay_ms"));
    assertEquals(Map.of("leases", 86_400_000), report.get("bucket_delays_ms"));
    assertTrue(problems(node, "kind").contains("lock-delay"));
    KeyValueStore store = connect(node);
    startAll(
        store, bucket, recipe -> assertFalse(oldHolders.get(recipe).getAsBoolean(), "two holders"));
    assertEquals(Set.of("leases"), problems(node, "bucket"));
    var lease = open(Leases.on(store, options)).grant(Duration.ofSeconds(10));
    assertThrows(UnavailableException.class, () -> lease.put("uploads.7", Bytes.EMPTY));
  }

  /** Spread jobs and a leader's jobs do not share a bucket. */
  private static @Nullable String defaultBucket(Recipe recipe) {
    return recipe == Recipe.SPREAD_JOBS ? "jobs-orders" : null;
  }

  private static Set<String> lastingLocks() {
    return Stream.concat(
            Arrays.stream(Recipe.values())
                .filter(each -> each.kind == Recipe.Kind.LOCK)
                .map(Recipe::id),
            Stream.of(Recipe.MULTI_LOCK.id() + "/2"))
        .collect(toSet());
  }

  private void createSettings(HoldfastNode node, Function<Recipe, @Nullable String> bucket)
      throws InterruptedException {
    for (Recipe recipe : Recipe.values()) {
      if (recipe.kind == Recipe.Kind.SETTINGS) {
        var client = new RecipeClient(recipe, node.store(), options, bucket.apply(recipe));
        node.store().openOrCreateBucket(BucketConfig.of(client.settings));
      }
    }
  }

  /** Starts the recipes together, and calls {@code started} at the moment that each works. */
  private Map<Recipe, BooleanSupplier> startAll(
      KeyValueStore store, Function<Recipe, @Nullable String> bucket, Consumer<Recipe> started)
      throws InterruptedException {
    var starting = new EnumMap<Recipe, Future<BooleanSupplier>>(Recipe.class);
    for (Recipe recipe : Recipe.values()) {
      var client = new RecipeClient(recipe, store, options, bucket.apply(recipe));
      clients.add(client);
      starting.put(
          recipe,
          threads.submit(() -> {
            BooleanSupplier held = recipe.start(client);
            started.accept(recipe);
            assertTrue(held.equals(Recipe.NOTHING) || held.getAsBoolean(), "not held");
            return held;
          }));
    }
    var holders = new EnumMap<Recipe, BooleanSupplier>(Recipe.class);
    for (var each : starting.entrySet()) {
      try {
        holders.put(each.getKey(), each.getValue().get());
      } catch (ExecutionException e) {
        throw new AssertionError(each.getKey() + " failed: " + e.getCause(), e);
      }
    }
    return holders;
  }

  /** Returns one field of each problem that {@code status} lists. */
  private static Set<Object> problems(HoldfastNode node, String field, String... flags)
      throws IOException {
    var arguments = new ArrayList<>(List.of("status", "--json", "--url", node.url().orElseThrow()));
    arguments.addAll(List.of(flags));
    var printed = JSON.std.mapFrom(run(1, arguments.toArray(String[]::new)));
    return ((List<?>) printed.get("problems"))
        .stream().<Object>map(problem -> ((Map<?, ?>) problem).get(field)).collect(toSet());
  }

  private static String run(int maxExitCode, String... arguments) {
    PrintStream real = System.out;
    var output = new ByteArrayOutputStream();
    System.setOut(new PrintStream(output, true, UTF_8));
    try {
      assertTrue(InProcessCli.run(arguments) <= maxExitCode, String.join(" ", arguments));
      return output.toString(UTF_8);
    } finally {
      System.setOut(real);
    }
  }

  private KeyValueStore connect(HoldfastNode node) throws InterruptedException {
    return open(RemoteStore.connect(RemoteOptions.to(node.url().orElseThrow()).build()));
  }

  private <T extends AutoCloseable> T open(T resource) {
    opened.push(resource);
    return resource;
  }
}
