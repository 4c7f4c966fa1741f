package io.holdfast.net.access;

import io.holdfast.kv.Bytes;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Caches passwords that passed a bcrypt check, so that the connections of a restarted application
 * do not each wait for a hash. Stores only HMACs under a random in-memory key. Thread-safe and
 * bounded.
 */
final class VerifiedSecretCache {
  private static final int MAX_ENTRIES = 1024;
  private static final String MAC = "HmacSHA256";

  private final SecretKeySpec key;
  private final Set<Bytes> digests = ConcurrentHashMap.newKeySet();

  VerifiedSecretCache() {
    var random = new byte[32];
    new SecureRandom().nextBytes(random);
    key = new SecretKeySpec(random, MAC);
  }

  boolean contains(Secret secret, String presented) {
    return !digests.isEmpty() && digests.contains(digest(secret, presented));
  }

  void add(Secret secret, String presented) {
    if (digests.size() >= MAX_ENTRIES) {
      digests.clear();
    }
    digests.add(digest(secret, presented));
  }

  void clear() {
    digests.clear();
  }

  private Bytes digest(Secret secret, String presented) {
    try {
      Mac mac = Mac.getInstance(MAC);
      mac.init(key);
      mac.update(secret.bytes());
      mac.update((byte) 0);
      return Bytes.wrap(mac.doFinal(presented.getBytes(StandardCharsets.UTF_8)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support " + MAC, e);
    }
  }
}
