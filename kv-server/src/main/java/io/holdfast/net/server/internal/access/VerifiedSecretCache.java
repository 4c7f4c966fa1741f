package io.holdfast.net.server.internal.access;

import io.holdfast.kv.Bytes;
import io.holdfast.net.access.Secret;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Remembers the passwords that passed a bcrypt check, so that each is hashed once. Keeps at most
 * one entry per configured hash, in memory only. Thread-safe.
 */
final class VerifiedSecretCache {
  private static final String MAC = "HmacSHA256";
  private static final int SALT_BYTES = 16;

  /**
   * Evidence that a password matches a hash. It can be neither forged nor used to test guesses
   * without that hash.
   *
   * @param id a digest of the configured hash
   * @param mac the HMAC of the hash and the password, under {@code salt}
   */
  record Entry(Bytes id, Bytes salt, Bytes mac) {}

  /** Entries in the order of their addition, and the number of the last one. */
  record Page(List<Entry> entries, long last) {}

  private final SecureRandom random = new SecureRandom();
  private final Bytes ownSalt = salt();
  private final Map<Bytes, Entry> byId = new HashMap<>();
  private final NavigableMap<Long, Entry> byNumber = new TreeMap<>();
  private Set<Bytes> configured = Set.of();
  private long added;

  /** Sets the configured hashes, and forgets the entries of all others. */
  void configure(Collection<Secret> hashes) {
    Set<Bytes> ids = hashes.stream().map(VerifiedSecretCache::id).collect(Collectors.toSet());
    synchronized (this) {
      configured = ids;
      byId.keySet().retainAll(ids);
      byNumber.values().removeIf(entry -> !ids.contains(entry.id()));
    }
  }

  boolean contains(Secret secret, String presented) {
    Bytes id = id(secret);
    Entry entry;
    synchronized (this) {
      entry = byId.get(id);
    }
    return entry != null
        && MessageDigest.isEqual(
            entry.mac().toArray(), mac(entry.salt(), secret.bytes(), presented).toArray());
  }

  void add(Secret secret, String presented) {
    Bytes salt = salt();
    add(new Entry(id(secret), salt, mac(salt, secret.bytes(), presented)));
  }

  /** Adds an entry, unless its hash has one or is not configured. */
  synchronized void add(Entry entry) {
    if (configured.contains(entry.id()) && byId.putIfAbsent(entry.id(), entry) == null) {
      byNumber.put(++added, entry);
    }
  }

  /** Returns up to {@code limit} entries that were added after the one with this number. */
  synchronized Page after(long number, int limit) {
    var entries = new ArrayList<Entry>();
    long last = number;
    for (var each : byNumber.tailMap(number, false).entrySet()) {
      if (entries.size() == limit) {
        break;
      }
      entries.add(each.getValue());
      last = each.getKey();
    }
    return new Page(entries, last);
  }

  /** Returns a value that is equal for equal credentials, and safe to compare in variable time. */
  Bytes fingerprint(String user, String presented) {
    return mac(ownSalt, digest(user.getBytes(StandardCharsets.UTF_8)), presented);
  }

  private Bytes salt() {
    var salt = new byte[SALT_BYTES];
    random.nextBytes(salt);
    return Bytes.wrap(salt);
  }

  private static Bytes id(Secret secret) {
    return Bytes.wrap(digest(secret.bytes()));
  }

  private static byte[] digest(byte[] input) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(input);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support SHA-256", e);
    }
  }

  /** Every kind of {@code prefix} has a fixed length, so the input is unambiguous. */
  private static Bytes mac(Bytes salt, byte[] prefix, String presented) {
    try {
      Mac mac = Mac.getInstance(MAC);
      mac.init(new SecretKeySpec(salt.toArray(), MAC));
      mac.update(prefix);
      return Bytes.wrap(mac.doFinal(presented.getBytes(StandardCharsets.UTF_8)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support " + MAC, e);
    }
  }
}
