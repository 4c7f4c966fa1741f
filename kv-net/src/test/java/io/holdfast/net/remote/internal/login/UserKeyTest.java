package io.holdfast.net.remote.internal.login;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.net.internal.nkey.NkeySeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UserKeyTest {
  private static final String SEED = "SUACSSL3UAHUDXKFSNVUZRF5UHPMWZ6BFDTJ7M6USDXIEDNPPQYYYCU3VY";

  @ParameterizedTest
  @ValueSource(ints = {' ', 0xa0, 0x200b, 0xfeff})
  void shouldIgnoreInvisibleCharactersAroundTheSeedAndTheJwt(int character, @TempDir Path directory)
      throws IOException {
    String space = Character.toString(character);
    Path file =
        Files.writeString(
            directory.resolve("user.creds"),
            String.join(
                "\n",
                "-----BEGIN NATS USER JWT-----",
                space + "a.b.c" + space,
                "------END NATS USER JWT------",
                space + SEED + space));

    UserKey key = UserKey.ofCredentials(file);

    assertEquals("a.b.c", key.jwt());
    assertEquals(NkeySeed.of(SEED).publicKey(), key.seed().publicKey());
  }
}
