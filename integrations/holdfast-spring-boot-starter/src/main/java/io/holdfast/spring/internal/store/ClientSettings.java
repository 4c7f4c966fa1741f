package io.holdfast.spring.internal.store;

import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.tls.ClientTls;
import java.io.File;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Converts properties to the options of a remote store. */
public final class ClientSettings {
  private ClientSettings() {}

  public static RemoteOptions.Builder of(HoldfastProperties properties) {
    var options =
        RemoteOptions.to(String.join(",", properties.url()))
            .connectTimeout(properties.connectTimeout())
            .requestTimeout(properties.requestTimeout());
    text(properties.user())
        .ifPresent(user -> options.user(user, text(properties.password()).orElse("")));
    text(properties.token()).ifPresent(options::token);
    text(properties.jetstreamDomain()).ifPresent(options::jetStreamDomain);
    path(properties.nkey()).ifPresent(options::nkey);
    path(properties.credentials()).ifPresent(options::credentials);
    var tls = properties.tls();
    if (tls != null) {
      options.tls(
          new ClientTls(
              path(tls.ca()).orElse(null),
              path(tls.certificate()).orElse(null),
              path(tls.key()).orElse(null),
              false));
    }
    return options;
  }

  /** Treats an empty value, as from an unset placeholder, as absent. */
  static Optional<String> text(@Nullable String value) {
    return Optional.ofNullable(value).filter(text -> !text.isEmpty());
  }

  static Optional<Path> path(@Nullable File file) {
    return Optional.ofNullable(file).map(File::toPath);
  }
}
