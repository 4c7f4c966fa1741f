package io.holdfast.spring.internal.config;

import io.holdfast.kv.Names;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;

/**
 * Resolves {@code spring.config.import=holdfast:BUCKET} to a marker. The bucket is read later,
 * because a profile that is not loaded yet may set the URL or the credentials.
 */
final class BucketLocations
    implements ConfigDataLocationResolver<BucketLocations.Location>,
        ConfigDataLoader<BucketLocations.Location> {
  @Override
  public boolean isResolvable(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    return location.hasPrefix(BucketImport.PREFIX);
  }

  @Override
  public List<Location> resolve(
      ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    return List.of(
        new Location(
            new BucketImport(
                Names.checkBucket(location.getNonPrefixedValue(BucketImport.PREFIX)),
                location.isOptional())));
  }

  @Override
  public ConfigData load(ConfigDataLoaderContext context, Location location) {
    return new ConfigData(List.of(location.marker));
  }

  static final class Location extends ConfigDataResource {
    private final BucketImport marker;

    Location(BucketImport marker) {
      this.marker = marker;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Location location && marker.equals(location.marker);
    }

    @Override
    public int hashCode() {
      return marker.hashCode();
    }

    @Override
    public String toString() {
      return marker.getName();
    }
  }
}
