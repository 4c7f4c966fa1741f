package io.holdfast.spring.internal;

import io.holdfast.config.ConfigOptions;
import io.holdfast.config.ConfigView;
import io.holdfast.election.Elections;
import io.holdfast.election.Partitions;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.kv.internal.time.SharedScheduler;
import io.holdfast.kv.time.Scheduler;
import io.holdfast.kv.time.ThreadScheduler;
import io.holdfast.locks.Leases;
import io.holdfast.locks.Locks;
import io.holdfast.locks.LocksOptions;
import io.holdfast.schedule.Jobs;
import io.holdfast.schedule.internal.model.LocalJobs;
import io.holdfast.spring.internal.config.LiveConfig;
import io.holdfast.spring.internal.health.HealthConfiguration;
import io.holdfast.spring.internal.method.AnnotatedMethods;
import io.holdfast.spring.internal.method.MethodConfiguration;
import io.holdfast.spring.internal.store.HoldfastProperties;
import io.holdfast.spring.internal.store.SetupException;
import io.holdfast.spring.internal.store.StartPhase;
import io.holdfast.spring.internal.store.StoreConfiguration;
import io.holdfast.spring.internal.store.SupportedBoot;
import io.holdfast.spring.internal.task.ApplicationStart;
import io.holdfast.spring.internal.task.JobsLifecycle;
import io.holdfast.spring.internal.task.KeepAlive;
import io.holdfast.spring.internal.task.PartitionedMethods;
import io.holdfast.spring.internal.task.PartitionsLifecycle;
import io.holdfast.spring.internal.task.TaskObservations;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.util.function.SingletonSupplier;

/** Provides the store and the recipes. Each backs off if the application defines its own bean. */
@AutoConfiguration
@ConditionalOnProperty(name = "holdfast.enabled", matchIfMissing = true)
@Conditional(SupportedBoot.class)
@EnableConfigurationProperties({HoldfastProperties.class, IntegrationProperties.class})
@Import({
  StoreConfiguration.class,
  MethodConfiguration.class,
  HealthConfiguration.class,
  IntegrationsConfiguration.class
})
public class HoldfastAutoConfiguration {
  /**
   * Options for all recipes. Their scheduler is no bean, because an {@code Executor} bean would
   * turn off Spring Boot's task executor.
   */
  record Defaults(Scheduler scheduler, LocksOptions options) implements AutoCloseable {
    @Override
    public void close() {
      // A test closes the scheduler that it shares.
      if (scheduler instanceof ThreadScheduler own) {
        own.close();
      }
    }
  }

  @Bean
  Defaults holdfastDefaults(
      HoldfastProperties properties,
      ObjectProvider<MeterRegistry> meters,
      ObjectProvider<ObservationRegistry> observations,
      ObjectProvider<SharedScheduler> ofTest,
      ConfigurableBeanFactory beans,
      Environment environment) {
    SharedScheduler shared = ofTest.getIfAvailable();
    Scheduler scheduler =
        shared == null ? ThreadScheduler.create("holdfast-spring") : shared.scheduler();
    // Looked up on first use, because its handlers may depend on a recipe.
    var registry =
        SingletonSupplier.of(() -> observations.getIfUnique(() -> ObservationRegistry.NOOP));
    var options =
        LocksOptions.on(scheduler)
            .owner(properties.ownerOrDefault())
            .application(environment.getProperty("spring.application.name", ""))
            .leaseTtl(properties.leaseTtl())
            .taskWrapper(new TaskObservations(registry));
    MeterRegistry metered = meters.getIfUnique();
    if (metered != null && !StartPhase.hasPostProcessors(beans)) {
      Log.of(HoldfastAutoConfiguration.class)
          .warn(
              "The meter registry may lack the JVM's meters and the application's filters, because an advisor or a"
                  + " post-processor uses Holdfast during its creation. Inject Holdfast's beans there with @Lazy,"
                  + " and call annotated methods on ApplicationReadyEvent");
    }
    return new Defaults(scheduler, metered == null ? options : options.meters(metered));
  }

  @Bean
  @ConditionalOnMissingBean
  Locks holdfastLocks(KeyValueStore store, Defaults defaults, HoldfastProperties properties) {
    return Locks.on(
        StoreConfiguration.requireReal(store),
        defaults.options().bucket(properties.locks().bucket()));
  }

  @Bean
  LockDrain holdfastLockDrain(
      Locks locks,
      Defaults defaults,
      HoldfastProperties properties,
      ConfigurableBeanFactory beans) {
    BeanFactory parent = beans.getParentBeanFactory();
    LockDrain ofParent =
        parent == null ? null : parent.getBeanProvider(LockDrain.class).getIfAvailable();
    return new LockDrain(
        locks, properties.shutdownTimeout(), defaults.options().closeTimeout(), ofParent);
  }

  @Bean
  @ConditionalOnMissingBean
  Elections holdfastElections(
      KeyValueStore store, Defaults defaults, HoldfastProperties properties) {
    return Elections.on(
        StoreConfiguration.requireReal(store),
        defaults.options().bucket(properties.leader().bucket()));
  }

  @Bean
  @ConditionalOnMissingBean
  Leases holdfastLeases(KeyValueStore store, Defaults defaults, HoldfastProperties properties) {
    return Leases.on(store, defaults.options().bucket(properties.leases().bucket()));
  }

  private static String ownBucket(String kind, String application) {
    return application.isEmpty() ? kind : kind + "-" + application.replaceAll("[^\\w-]", "-");
  }

  /** Lazy, like jobs. The bucket is the application's own, because its set names are not unique. */
  @Bean
  @Lazy
  @ConditionalOnMissingBean
  Partitions holdfastPartitions(
      KeyValueStore store,
      Defaults defaults,
      HoldfastProperties properties,
      Environment environment) {
    String application = environment.getProperty("spring.application.name", "");
    String bucket = properties.partitions().bucket();
    return Partitions.on(
        store,
        defaults
            .options()
            .bucket(bucket == null ? ownBucket(Partitions.BUCKET, application) : bucket));
  }

  @Bean
  PartitionsLifecycle holdfastPartitionsLifecycle(
      ConfigurableApplicationContext context, HoldfastProperties properties) {
    return new PartitionsLifecycle(context, properties.shutdownTimeout());
  }

  @Bean
  PartitionedMethods holdfastPartitionedMethods(
      ConfigurableListableBeanFactory beans,
      AnnotatedMethods methods,
      Defaults defaults,
      HoldfastProperties properties,
      ApplicationStart start) {
    return new PartitionedMethods(
        beans, methods, defaults.scheduler(), properties.shutdownTimeout(), start);
  }

  @Bean
  ApplicationStart holdfastApplicationStart(ConfigurableApplicationContext context) {
    return new ApplicationStart(context);
  }

  /** Lazy, because a standard NATS server cannot run jobs. */
  @Bean
  @Lazy
  @ConditionalOnMissingBean
  Jobs holdfastJobs(
      KeyValueStore store,
      Defaults defaults,
      HoldfastProperties properties,
      Environment environment,
      ApplicationStart start) {
    String bucket = properties.jobs().bucket();
    if (bucket == null) {
      // Two applications with the same job name would skip each other's ticks.
      String application = environment.getProperty("spring.application.name", "");
      if (application.isEmpty()) {
        throw new SetupException(
            "Jobs need a bucket that no other application uses.",
            "Set spring.application.name or holdfast.jobs.bucket.");
      }
      bucket = ownBucket(Jobs.BUCKET, application);
    }
    Jobs jobs = Jobs.on(store, defaults.options().bucket(bucket));
    // The application may start the jobs itself.
    ((LocalJobs) jobs).campaignThrough(start.afterRefresh());
    return jobs;
  }

  @Bean
  JobsLifecycle holdfastJobsLifecycle(
      ConfigurableApplicationContext context,
      HoldfastProperties properties,
      ApplicationStart start) {
    return new JobsLifecycle(context, properties.jobs(), properties.shutdownTimeout(), start);
  }

  @Bean
  @Lazy(false)
  KeepAlive holdfastKeepAlive(
      ConfigurableApplicationContext context, JobsLifecycle jobs, PartitionedMethods methods) {
    return new KeepAlive(context, jobs, methods);
  }

  @Bean
  LiveConfig holdfastLiveConfig(
      KeyValueStore store,
      Defaults defaults,
      HoldfastProperties properties,
      ConfigurableApplicationContext context) {
    var options =
        LiveConfig.named(
            ConfigOptions.on(defaults.scheduler()), properties, context.getEnvironment());
    return new LiveConfig(
        store,
        defaults.options().meters().map(options::meters).orElse(options),
        properties,
        context);
  }

  /** Follows the live configuration, whose values the provider may need. */
  @Bean
  LockProviderOrder holdfastLockProviderOrder() {
    return new LockProviderOrder();
  }

  /** Lazy, so that an application without live configuration needs no bucket. */
  @Bean(destroyMethod = "")
  @Lazy
  @ConditionalOnMissingBean
  ConfigView holdfastConfig(LiveConfig config) {
    return config.defaultView();
  }
}
