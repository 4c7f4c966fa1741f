package io.holdfast.spring.internal.config;

import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySources;

/**
 * The environment's sources, with other values for one bucket. They are reused for every trial, so
 * that Spring Boot keeps its index of their keys. Used by one thread at a time.
 */
final class TrialSources {
  private final MutablePropertySources sources = new MutablePropertySources();
  private final ConfigurableEnvironment trial = new AbstractEnvironment(sources) {};
  private BucketValues own;
  private final String marker;

  TrialSources(String name, String marker) {
    this.own = new BucketValues(name, Settings.NONE);
    this.marker = marker;
    ConfigurationPropertySources.attach(trial);
  }

  /** Starts a trial, which ends the one before. */
  TrialSources with(ConfigurableEnvironment environment, Settings values) {
    plain(sources).forEach(source -> sources.remove(source.getName()));
    plain(environment.getPropertySources()).forEach(sources::addLast);
    own = own.holding(values);
    if (sources.contains(own.getName())) {
      sources.replace(own.getName(), own);
    } else {
      sources.addBefore(marker, own);
    }
    return this;
  }

  /** Returns a copy of the sources, which know only exact names. */
  MutablePropertySources plain() {
    return plain(sources);
  }

  Iterable<ConfigurationPropertySource> forBinding() {
    return ConfigurationPropertySources.get(trial);
  }

  /** Leaves out random values, which differ at each read, and adds Spring's relaxed names. */
  PropertySources stable() {
    sources.remove("random");
    return sources;
  }

  private static MutablePropertySources plain(PropertySources all) {
    var copy = new MutablePropertySources();
    all.stream()
        .filter(
            source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
        .forEach(copy::addLast);
    return copy;
  }
}
