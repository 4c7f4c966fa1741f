package io.holdfast.net.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.kv.InvalidArgumentException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The hashes were made by the crypt function of a C library. */
@Tag("G39")
@Tag("extended")
class SecretTest {
  private static final String HASH = "$04$abcdefghijklmnopqrstuujydOTSfIH/d5oUHpsygqV5X9xJLQc6e";
  private static final String OF_80_X = "$04$abcdefghijklmnopqrstuubzadhGtS2zEF.gu0yd0opP6cVzb.e0i";

  @ParameterizedTest
  @ValueSource(strings = {"$2a", "$2b", "$2y"})
  void shouldVerifyPasswordsAgainstEachBcryptVersion(String form) {
    Secret secret = Secret.of(form + HASH);

    assertTrue(secret.isSlow());
    assertTrue(secret.matches("correct horse"));
    assertFalse(secret.matches("correct Horse"));
    assertFalse(secret.matches(""));
    assertFalse(secret.matches(form + HASH), "the hash is not the password");
  }

  @Test
  void shouldTruncateALongPasswordLikeOtherImplementations() {
    Secret secret = Secret.of("$2a" + OF_80_X);

    assertTrue(secret.matches("x".repeat(80)));
    assertFalse(secret.matches("x".repeat(71)));
  }

  @Test
  void shouldVerifyItsOwnHashes() {
    String hash = Secret.hashOf("correct horse");

    assertTrue(hash.matches("\\$2a\\$11\\$.{53}"), hash);
    assertTrue(Secret.of(hash).matches("correct horse"));
    assertFalse(Secret.of(hash).matches("correct Horse"));
    assertThrows(InvalidArgumentException.class, () -> Secret.hashOf(""));
    assertThrows(InvalidArgumentException.class, () -> Secret.hashOf("x".repeat(73)));
  }

  @Test
  void shouldCompareAPlainPassword() {
    Secret secret = Secret.of("opensesame");

    assertFalse(secret.isSlow());
    assertTrue(secret.matches("opensesame"));
    assertFalse(secret.matches("opensesam"));
    assertFalse(secret.matches(""));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "$2a$11$tooshort",
        "$2a$31$abcdefghijklmnopqrstuujydOTSfIH/d5oUHpsygqV5X9xJLQc6e",
        "$2a$03$abcdefghijklmnopqrstuujydOTSfIH/d5oUHpsygqV5X9xJLQc6e",
        "$2z$04$abcdefghijklmnopqrstuujydOTSfIH/d5oUHpsygqV5X9xJLQc6e"
      })
  void shouldRejectAnUnverifiableSecret(String configured) {
    assertThrows(InvalidArgumentException.class, () -> Secret.of(configured));
  }

  @Test
  void shouldCreateADecoyHashWithTheGivenCost() {
    assertEquals(4, Secret.decoy(4).cost());
    assertFalse(Secret.decoy(4).matches("anything"));
  }

  @Test
  @Tag("G43")
  void shouldHideTheSecretInToString() {
    assertEquals("Secret[plain text]", Secret.of("opensesame").toString());
    assertFalse(User.withPassword("u", "opensesame", Permissions.ALL).toString().contains("open"));
  }

  @ParameterizedTest
  @CsvSource({
    "x, 71, $2a$04$abcdefghijklmnopqrstuu.gc7UY/21CSNJGJg21jJzx9QiOpJ9bO",
    "x, 72, $2b$04$abcdefghijklmnopqrstuubzadhGtS2zEF.gu0yd0opP6cVzb.e0i",
    "\u00e9, 36, $2y$04$abcdefghijklmnopqrstuuKiIlCeXB6chNXkLyAo8C7XcLPzh6zUe",
    "\u00e9, 3, $2a$04$abcdefghijklmnopqrstuu1lOhsxuMX7o3t/yF4kn0DxnflRD0a12",
    "x\u20acx, 15, $2b$04$abcdefghijklmnopqrstuuIKz5G3RHOB6oC4OIiULzGzzvEInpsRK",
    "\ud83d\ude00, 19, $2a$04$abcdefghijklmnopqrstuufmqG4mHlwnaPKycLAC9vbeB2HW7lGYC"
  })
  void shouldVerifyAnyTextAroundTheLengthLimit(String part, int times, String hash) {
    assertTrue(Secret.of(hash).matches(part.repeat(times)));
    assertFalse(Secret.of(hash).matches(part.repeat(times - 2)));
  }

  @Test
  void shouldIgnoreTheUnusedBitsOfTheSalt() {
    assertTrue(Secret.of("$2a" + HASH.replace("stuu", "stuv")).matches("correct horse"));
  }
}
