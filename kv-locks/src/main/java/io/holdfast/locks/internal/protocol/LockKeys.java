package io.holdfast.locks.internal.protocol;

import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.Operation;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The keys of one mutex; see {@code docs/contributing/lock-protocol.md}.
 *
 * @param name the unescaped lock name
 * @param lock the key that records the holder
 * @param queue the prefix of its tickets
 */
public record LockKeys(String name, String lock, String queue) implements HoldKeys {
  private static final String LEASE_PREFIX = "lease.";
  private static final String QUEUE_PREFIX = "queue.";
  private static final String EVICTION_PREFIX = "evicted.";
  private static final int MAX_TOKEN_LENGTH = 440;

  /** Returns filters that match all held mutexes and all their tickets. */
  public static String[] allFilters() {
    return new String[] {"lock.*", "queue.*.*.*"};
  }

  /** Returns the distinct lock names of {@code keys}, sorted. */
  public static List<String> names(List<String> keys) {
    return keys.stream().map(LockKeys::name).distinct().sorted().toList();
  }

  /** Returns the lock name of a lock key or ticket key. */
  public static String name(String key) {
    return decode(key.split("\\.", 3)[1]);
  }

  public static boolean isLock(String key) {
    return key.startsWith("lock.");
  }

  public static boolean isLease(String key) {
    return key.startsWith(LEASE_PREFIX);
  }

  public static boolean isTicket(String key) {
    return key.startsWith(QUEUE_PREFIX);
  }

  public static LockKeys of(String name) {
    String token = token(name);
    return new LockKeys(name, "lock." + token, QUEUE_PREFIX + token + ".");
  }

  /**
   * Escapes a lock name as one key token.
   *
   * @throws InvalidArgumentException if the name is empty or too long
   */
  public static String token(String name) {
    return token("lock", name);
  }

  /** Returns whether {@link #token} accepts the name. */
  public static boolean isValidName(String name) {
    return !name.isEmpty() && encode(name).length() <= MAX_TOKEN_LENGTH;
  }

  static String token(String kind, String name) {
    if (name.isEmpty()) {
      throw new InvalidArgumentException(kind + " name is empty: use a name such as 'invoice-42'");
    }
    String token = encode(name);
    if (token.length() > MAX_TOKEN_LENGTH) {
      throw new InvalidArgumentException(
          kind
              + " name has "
              + token.length()
              + " bytes after escaping, but the limit is "
              + MAX_TOKEN_LENGTH
              + ": '"
              + name.substring(0, Math.min(40, name.length()))
              + "'");
    }
    return token;
  }

  public static String lease(String id) {
    return LEASE_PREFIX + id;
  }

  /** Includes the session ID in the key, so that a session can watch all its tickets. */
  @Override
  public String ticket(LeaseRef lease, String attempt) {
    return queue + session(lease) + '.' + attempt;
  }

  /** Returns the key of a ticket on plain NATS. */
  public String plainTicket(String attempt) {
    return queue + "-." + attempt;
  }

  /** Hands the lock to the first waiter. */
  @Override
  public Operation release() {
    return LockRecord.handOver(lock, queue);
  }

  /** Hands the lock to the session's oldest ticket, or frees it if there is none. */
  @Override
  public Operation releaseTo(LeaseRef session) {
    return LockRecord.handOver(lock, queue + session(session) + '.');
  }

  /** Returns a filter for all tickets of this mutex. */
  public String tickets() {
    return queue + "*.*";
  }

  /** Returns a filter for all tickets of one session. */
  public static String ticketsOf(LeaseRef lease) {
    return "queue.*." + session(lease) + ".*";
  }

  /** Returns the key of the eviction notice for {@code attempt}. */
  static String eviction(LeaseRef lease, String attempt) {
    return EVICTION_PREFIX + encode(lease.key()) + '.' + encode(attempt);
  }

  /** Returns a filter for all eviction notices of one session. */
  public static String evictionsOf(LeaseRef lease) {
    return EVICTION_PREFIX + encode(lease.key()) + ".*";
  }

  /** Returns the attempt ID in the key of an eviction notice. */
  public static String attempt(String eviction) {
    return decode(eviction.substring(eviction.lastIndexOf('.') + 1));
  }

  private static String session(LeaseRef lease) {
    return lease.key().substring(LEASE_PREFIX.length());
  }

  /** Escapes text as a single key token, reversibly. */
  public static String encode(String text) {
    var token = new StringBuilder(text.length());
    for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
      if (isPlain(b)) {
        token.append((char) b);
      } else {
        token.append('=').append(hexDigit(b >> 4)).append(hexDigit(b));
      }
    }
    return token.toString();
  }

  /** Reverses {@link #encode}, leaving malformed escapes unchanged. */
  public static String decode(String token) {
    byte[] bytes = new byte[token.length()];
    int length = 0;
    for (int i = 0; i < token.length(); i++) {
      char c = token.charAt(i);
      if (c == '=' && i + 2 < token.length()) {
        int high = Character.digit(token.charAt(i + 1), 16);
        int low = Character.digit(token.charAt(i + 2), 16);
        if (high >= 0 && low >= 0) {
          c = (char) (high << 4 | low);
          i += 2;
        }
      }
      bytes[length++] = (byte) c;
    }
    return new String(bytes, 0, length, StandardCharsets.UTF_8);
  }

  private static boolean isPlain(byte b) {
    return (b >= 'a' && b <= 'z')
        || (b >= 'A' && b <= 'Z')
        || (b >= '0' && b <= '9')
        || b == '-'
        || b == '_'
        || b == '/';
  }

  private static char hexDigit(int value) {
    return "0123456789ABCDEF".charAt(value & 0xf);
  }
}
