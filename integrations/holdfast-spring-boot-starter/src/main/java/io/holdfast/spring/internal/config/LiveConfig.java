package io.holdfast.spring.internal.config;

import io.holdfast.config.ConfigOptions;
import io.holdfast.config.ConfigSnapshot;
import io.holdfast.config.ConfigView;
import io.holdfast.config.internal.snapshot.Snapshots;
import io.holdfast.config.internal.view.DefaultConfigView;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.internal.thread.Mailbox;
import io.holdfast.spring.internal.store.HoldfastProperties;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.Environment;

/**
 * Owns one view per bucket and copies changes to the environment. Thread-safe: updates, and so
 * refreshes, run one at a time.
 */
public final class LiveConfig
    implements BeanFactoryInitializer<ListableBeanFactory>, SmartLifecycle, AutoCloseable {
  private static final int HISTORY = 20;
  private static final long RETRY_MILLIS = 200;

  private final KeyValueStore store;
  private final ConfigOptions options;
  private final HoldfastProperties.ConfigSettings settings;
  private final ConfigurableApplicationContext context;
  private final List<BucketImport> imports;
  private final boolean embedded;
  private final List<CheckedImport> checked = new CopyOnWriteArrayList<>();
  private final Mailbox updates;
  private final Map<String, ConfigView> views = new ConcurrentHashMap<>();
  private volatile boolean running;

  public LiveConfig(
      KeyValueStore store,
      ConfigOptions options,
      HoldfastProperties properties,
      ConfigurableApplicationContext context) {
    this.store = store;
    this.options = options;
    this.settings = properties.config();
    this.embedded = properties.embedded() != null;
    this.context = context;
    this.imports = BucketImport.in(context.getEnvironment());
    this.updates = new Mailbox(options.scheduler());
  }

  /** Names this instance, so that its views report their status and see staged changes. */
  public static ConfigOptions named(
      ConfigOptions options, HoldfastProperties properties, Environment environment) {
    String name =
        environment.getProperty("spring.application.name", "application")
            + "-"
            + properties.ownerOrDefault();
    return options.instance(name.replaceAll("[^\\w-]", "-"), properties.config().labels());
  }

  /** Returns the view for injection, with its values loaded unless the store has failed. */
  public ConfigView defaultView() {
    String bucket =
        Objects.requireNonNullElse(
            settings.bucket(), imports.isEmpty() ? "settings" : imports.get(0).bucket);
    ConfigView view = view(bucket);
    FirstLoad.await(view, new BucketImport(bucket, true), settings.timeout());
    return view;
  }

  /** Returns the state of each open view by bucket. */
  public Map<String, ConfigView.State> states() {
    var states = new TreeMap<String, ConfigView.State>();
    views.forEach((bucket, view) -> states.put(bucket, view.state()));
    return states;
  }

  private ConfigView view(String bucket) {
    return views.computeIfAbsent(
        bucket,
        name -> ConfigView.on(store, name, FirstLoad.withLocalCopy(options, name, settings)));
  }

  @Override
  public void initialize(ListableBeanFactory beans) {
    BucketImport.checkWrapped(context.getEnvironment());
    if (imports.isEmpty()) {
      return;
    }
    var environment = context.getEnvironment();
    for (BucketImport imported : imports) {
      imported.invalidLevels.restore(imported, environment);
      if (!imported.isApplied(environment)) {
        if (embedded) {
          create(imported.bucket);
        }
        ConfigView view = view(imported.bucket);
        FirstLoad.await(view, imported, settings.timeout());
        imported.apply(
            Settings.from(((DefaultConfigView) view).known()), environment.getPropertySources());
      }
    }
    var check = new SettingsCheck(context);
    var levels = new LogLevels(context);
    for (BucketImport imported : imports) {
      ConfigView view = view(imported.bucket);
      ((DefaultConfigView) view).reportJudged(Snapshots.EMPTY);
      var gate = new CheckedImport(imported, view, check, levels, context, settings);
      gate.load(imported.values(environment));
      checked.add(gate);
      ((DefaultConfigView) view).observe(() -> updateSoon(gate));
    }
  }

  /** Nobody can create a bucket before its embedded node runs. Retries while a cluster forms. */
  private void create(String bucket) {
    long deadline = System.nanoTime() + settings.timeout().toNanos();
    try {
      do {
        try {
          store.openOrCreateBucket(BucketConfig.builder(bucket).history(HISTORY).build());
          return;
        } catch (HoldfastException notReady) {
          Thread.sleep(RETRY_MILLIS);
        }
      } while (System.nanoTime() - deadline < 0);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void updateSoon(CheckedImport imported) {
    updates.run(() -> update(imported));
  }

  private void update(CheckedImport imported) {
    var view = (DefaultConfigView) view(imported.bucket());
    if (running && view.state() != ConfigView.State.LOADING) {
      ConfigSnapshot atLeast = view.snapshot();
      try {
        imported.update();
      } finally {
        view.reportJudged(atLeast);
      }
    }
  }

  /** Applies the changes that arrived while the beans were being created. */
  @Override
  public void start() {
    running = true;
    checked.forEach(this::updateSoon);
  }

  @Override
  public void stop() {
    running = false;
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  @Override
  public void close() {
    views.values().forEach(ConfigView::close);
  }
}
