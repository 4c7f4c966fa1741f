package io.holdfast.spring.internal.store;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.internal.logging.Log;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import io.holdfast.net.remote.internal.ConnectedStore;
import io.holdfast.net.tls.ClientTls;
import java.io.File;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Converts properties to the options of a remote store, and its errors back to properties. */
public final class ClientSettings {
  private static final String UNTRUSTED = "check the CA file";
  private static final String CA = "The property for the CA file is holdfast.tls.ca";
  private static final String LOGIN =
      "Set holdfast.user and holdfast.password, or holdfast.token, holdfast.nkey or"
          + " holdfast.credentials";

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
      try {
        options.tls(
            new ClientTls(
                path(tls.ca()).orElse(null),
                path(tls.certificate()).orElse(null),
                path(tls.key()).orElse(null),
                false));
      } catch (InvalidArgumentException e) {
        String others =
            tls.certificate() == null && tls.key() == null
                ? ""
                : ", holdfast.tls.certificate and holdfast.tls.key";
        throw new InvalidArgumentException(e.getMessage() + "; check holdfast.tls.ca" + others, e);
      }
    }
    return options;
  }

  /** Connects, and names the properties to check if the client or the server refuses the other. */
  public static KeyValueStore connect(RemoteOptions options) throws InterruptedException {
    KeyValueStore store;
    try {
      store = RemoteStore.connect(options);
    } catch (UnauthorisedException e) {
      throw says(e, "refused the credentials")
          ? new UnauthorisedException(e.getMessage() + ". " + LOGIN, e)
          : e;
    } catch (UnavailableException e) {
      throw says(e, UNTRUSTED) ? new UnavailableException(e.getMessage() + ". " + CA, e) : e;
    }
    if (!(store instanceof ConnectedStore)) {
      // The store connects in the background. Until then, each call fails with the reason.
      var _ =
          store
              .bucketsAsync()
              .whenComplete((buckets, failure) -> {
                if (failure != null && says(failure, UNTRUSTED)) {
                  Log.of(ClientSettings.class)
                      .warn(
                          "Cannot verify the server; check the CA file and the host name. {}", CA);
                }
              });
    }
    return store;
  }

  private static boolean says(Throwable failure, String text) {
    return String.valueOf(failure.getMessage()).contains(text);
  }

  /** Treats an empty value, as from an unset placeholder, as absent. */
  static Optional<String> text(@Nullable String value) {
    return Optional.ofNullable(value).filter(text -> !text.isEmpty());
  }

  static Optional<Path> path(@Nullable File file) {
    return Optional.ofNullable(file).map(File::toPath);
  }
}
