package io.holdfast.samples;

import io.holdfast.config.ConfigValue;
import io.holdfast.config.ConfigView;
import io.holdfast.config.ConfigWriter;
import io.holdfast.config.Default;
import io.holdfast.config.Secret;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.net.remote.RemoteOptions;
import io.holdfast.net.remote.RemoteStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * Binds settings to a record, and shows offline startup, atomic changes, validation and rollback.
 */
public final class SettingsSample {
  /** The service's mail settings. */
  record Mail(
      String host,
      @Default("25") int port,
      @Default("10s") Duration timeout,
      @Secret String password) {
    Mail {
      if (port < 1 || port > 65535) {
        throw new IllegalArgumentException("port must be 1 to 65535, got " + port);
      }
    }
  }

  private SettingsSample() {}

  /** Runs against the server given by {@code --url URL}, or an embedded one. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory("holdfast-settings");
    Path file = folder.resolve("settings.copy");
    try (var server = SampleServer.from(args);
        var store = server.connect()) {
      var settings =
          SampleServer.emptyBucket(store, BucketConfig.builder("sample-mail").history(20).build());
      ConfigWriter.on(settings)
          .edit()
          .put("mail.host", "smtp.example.com")
          .put("mail.password", "not shown")
          .commit();
      System.out.println("with a server: " + start(server.url(), file));
      // Nothing listens on port 1, which simulates an outage.
      System.out.println("without a server: " + start("nats://127.0.0.1:1", file));
      change(settings);
    } finally {
      Files.deleteIfExists(file);
      Files.delete(folder);
    }
  }

  /** Starts the service, falling back to the local copy if the server is unreachable. */
  static String start(String url, Path file) throws InterruptedException {
    try (var config =
        ConfigView.connecting(
            () -> RemoteStore.connect(RemoteOptions.to(url).build()),
            "sample-mail",
            options -> options.localCopy(file))) {
      ConfigView.State state = config.ready(Duration.ofSeconds(5));
      ConfigValue<Mail> mail = config.bind("mail", Mail.class);
      return "mail goes to " + mail.get().host() + ", view state " + state;
    }
  }

  /** Changes and rolls back settings, printing what the service sees. */
  static void change(Bucket settings) throws InterruptedException {
    try (var config = ConfigView.on(settings)) {
      config.ready(Duration.ofSeconds(5));
      ConfigValue<Mail> mail = config.bind("mail", Mail.class);
      var changes = new LinkedBlockingQueue<String>();
      config.onChange("mail.>", diff -> changes.add(diff.toString()));

      var writer = ConfigWriter.on(settings);
      long good = writer.edit().put("mail.port", 587).put("mail.timeout", "3s").commit();
      System.out.println(changes.take() + ": port " + mail.get().port());

      long bad = writer.edit().put("mail.port", 0).put("mail.host", "").commit();
      changes.take();
      System.out.println("refused: " + mail.rejection().orElseThrow().reason());
      System.out.println("in effect: port " + mail.get().port() + " of " + mail.get().host());

      System.out.println("undoing: " + writer.diff(good, bad).changes());
      writer.rollBack(good);
      changes.take();
      System.out.println(
          "rolled back: " + (mail.rejection().isEmpty() ? "settings are valid again" : "no"));
    }
  }
}
