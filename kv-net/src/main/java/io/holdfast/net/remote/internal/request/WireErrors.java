package io.holdfast.net.remote.internal.request;

import io.holdfast.kv.AlreadyExistsException;
import io.holdfast.kv.HoldfastException;
import io.holdfast.kv.IndeterminateException;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.LeaseGoneException;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.LimitExceededException;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.OverloadedException;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.UnavailableException;
import io.holdfast.kv.WrongRevisionException;
import io.holdfast.kv.internal.ServerMessages;
import io.holdfast.net.internal.wire.WireError;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Translates server error codes into exceptions. The codes are from {@code
 * docs/contributing/wire-extension.md} and the JetStream API's error list.
 */
public final class WireErrors {
  /** Represents a temporary "no responders" status. */
  static final WireError NO_RESPONDERS =
      new WireError(
          503, 0, "no responders; check that JetStream is enabled and the cluster has a leader");

  private static final Pattern WRONG_SEQUENCE = Pattern.compile("wrong last sequence: (\\d{1,18})");

  private WireErrors() {}

  /**
   * The target of a failed request.
   *
   * @param key the key, or empty for a bucket operation
   * @param expected the revision that a write expected, or 0
   * @param owner the lease that should own the key, or null
   */
  public record Target(String bucket, String key, long expected, @Nullable LeaseRef owner) {
    static Target bucket(String bucket) {
      return new Target(bucket, "", 0, null);
    }

    public static Target key(String bucket, String key) {
      return new Target(bucket, key, 0, null);
    }

    @Override
    public String toString() {
      return key.isEmpty()
          ? "bucket '" + bucket + "'"
          : "key '" + key + "' in bucket '" + bucket + "'";
    }
  }

  public static HoldfastException of(WireError error, Target target) {
    String detail =
        target + ": " + error.description() + " " + ServerMessages.codeSuffix(error.errCode());
    if (isRetryable(error) && !isOverload(error)) {
      return new UnavailableException(detail + ": the request had no effect and can be retried");
    }
    return switch (error.errCode()) {
      case 20002, 10059 -> noBucket(target.bucket());
      case 10037, 10043 -> new NotFoundException(detail);
      case 20003 -> leaseGone(target, detail);
      case 20004 -> exists(target);
      case 10058, 10065 ->
          new AlreadyExistsException(detail + ": use the existing one, or delete it first");
      case 10071, 10164 ->
          new WrongRevisionException(
              target.bucket(), target.key(), target.expected(), actual(error));
      case 20005, 10039, 10076 ->
          new UnavailableException(detail + ": the request had no effect and can be retried");
      case 20006, 20009, 10041 ->
          new IndeterminateException(detail + ": read the current state before retrying");
      case 20007, 10047, 10054, 10077, 10097, 10002, 10026, 10027, 10028, 10122 ->
          new LimitExceededException(detail, error.limit(), error.found());
      case 20010, 10167, 10210, 10211 ->
          new OverloadedException(detail + ": the request had no effect, retry after a delay");
      case 20014 -> new UnauthorisedException(detail);
      case 20001, 20011, 20012, 20013 -> new InvalidArgumentException(detail);
      default ->
          error.code() == 503
              ? new UnavailableException(detail)
              : new InvalidArgumentException(detail);
    };
  }

  public static NotFoundException noBucket(String bucket) {
    return NotFoundException.ofBucket(bucket);
  }

  /** Returns the exception for creating a key that already exists. */
  public static AlreadyExistsException exists(Target target) {
    return AlreadyExistsException.ofKey(target.bucket(), target.key(), 0);
  }

  /** Returns whether a conditional publish found a different revision. */
  public static boolean isWrongRevision(WireError error) {
    return error.errCode() == 10071 || error.errCode() == 10164;
  }

  /** Returns whether the request had no effect and a retry may succeed. */
  public static boolean isRetryable(WireError error) {
    return switch (error.errCode()) {
      case 20008, 20010, 10008, 10023, 10158, 10167 -> true;
      // From errors.json of nats-server 2.15: the cluster is not ready, or the stream or consumer
      // is offline.
      case 10004, 10006, 10007, 10009, 10118, 10119, 10163, 10194, 10195 -> true;
      default -> false;
    };
  }

  public static boolean isOverload(WireError error) {
    return error.errCode() == 20010 || error.errCode() == 10167;
  }

  /** Returns whether a full disk refused a write. That has no code of its own. */
  static boolean isDiskFull(WireError error) {
    return error.description().contains(ServerMessages.DISK_FULL);
  }

  /** Like {@link #isDiskFull}, but also true for a disk so full that deletes are refused. */
  static boolean reportsLackOfSpace(WireError error) {
    return error.description().contains(ServerMessages.NO_SPACE)
        || error.description().contains(ServerMessages.FREE_SPACE);
  }

  /** Returns whether the server reported an unknown outcome. */
  public static boolean isIndeterminate(WireError error) {
    return error.errCode() == 20009;
  }

  private static HoldfastException leaseGone(Target target, String detail) {
    LeaseRef owner = target.owner();
    return owner == null
        ? new InvalidArgumentException(detail)
        : new LeaseGoneException(target.bucket(), owner);
  }

  private static long actual(WireError error) {
    var found = WRONG_SEQUENCE.matcher(error.description());
    return found.find() ? Long.parseLong(found.group(1)) : -1;
  }
}
