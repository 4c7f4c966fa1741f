package io.holdfast.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.testkit.internal.ChildJvm;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings are global, so each case has its own JVM. */
@Timeout(60)
@Tag("extended")
class NameCacheTest {
  @Test
  void shouldCacheNamesBrieflyUnlessTheUserHasChosen(@TempDir Path directory) throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("security"),
            "networkaddress.cache.ttl=60\nnetworkaddress.cache.negative.ttl=0");

    assertEquals("3 1", cacheSeconds("-Dunrelated=1"));
    assertEquals("20 1", cacheSeconds("-Dsun.net.inetaddr.ttl=20"));
    assertEquals("60 0", cacheSeconds("-Djava.security.properties=" + file));
  }

  @ParameterizedTest
  @CsvSource({"60, 5 1", "-1, 5 1", "0, 0 1"})
  void shouldLimitTheCacheOfAServer(int configured, String expected) throws Exception {
    assertEquals(expected, cacheSeconds("-Dsun.net.inetaddr.ttl=" + configured, "server"));
  }

  private static String cacheSeconds(String option) throws Exception {
    return cacheSeconds(option, "lock");
  }

  private static String cacheSeconds(String option, String command) throws Exception {
    Process process = ChildJvm.with(option).process(Command.class, command).start();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  static final class Command {
    private Command() {}

    public static void main(String[] args) {
      Startup.prepare(args);
      System.out.print(
          Security.getProperty("networkaddress.cache.ttl")
              + " "
              + Security.getProperty("networkaddress.cache.negative.ttl"));
    }
  }
}
