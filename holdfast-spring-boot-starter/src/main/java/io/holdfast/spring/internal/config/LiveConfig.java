package io.holdfast.spring.internal.config;

import io.holdfast.config.ConfigOptions;
import io.holdfast.config.ConfigView;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.time.Mailbox;
import io.holdfast.spring.ConfigChangedEvent;
import io.holdfast.spring.internal.store.HoldfastProperties;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Owns one view per bucket and copies changes to the environment. Thread-safe: updates, and so
 * refreshes, run one at a time.
 */
public final class LiveConfig
    implements BeanFactoryInitializer<ListableBeanFactory>, SmartLifecycle, AutoCloseable {
  private final KeyValueStore store;
  private final ConfigOptions options;
  private final HoldfastProperties.ConfigSettings settings;
  private final ConfigurableApplicationContext context;
  private final List<BucketImport> imports;
  private final Mailbox updates;
  private final Map<String, ConfigView> views = new ConcurrentHashMap<>();
  private volatile boolean running;

  public LiveConfig(
      KeyValueStore store,
      ConfigOptions options,
      HoldfastProperties.ConfigSettings settings,
      ConfigurableApplicationContext context) {
    this.store = store;
    this.options = options;
    this.settings = settings;
    this.context = context;
    this.imports = BucketImport.in(context.getEnvironment());
    this.updates = new Mailbox(options.scheduler());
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
    for (BucketImport imported : imports) {
      ConfigView view = view(imported.bucket);
      view.onChange(">", diff -> updateSoon(imported));
      if (!imported.isApplied(context.getEnvironment())) {
        FirstLoad.await(view, imported, settings.timeout());
        imported.apply(view.snapshot(), context.getEnvironment());
      }
    }
  }

  private void updateSoon(BucketImport imported) {
    updates.run(() -> update(imported));
  }

  private void update(BucketImport imported) {
    ConfigView view = view(imported.bucket);
    if (running && view.state() != ConfigView.State.LOADING) {
      Set<String> changed = imported.apply(view.snapshot(), context.getEnvironment());
      if (!changed.isEmpty()) {
        context.publishEvent(new ConfigChangedEvent(imported.bucket, changed));
      }
    }
  }

  /** Applies the changes that arrived while the beans were being created. */
  @Override
  public void start() {
    running = true;
    imports.forEach(this::updateSoon);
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
