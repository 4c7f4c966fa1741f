package io.holdfast.kv.internal;

import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.BucketSource;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Headers;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.LeaseRef;
import io.holdfast.kv.LimitExceededException;
import io.holdfast.kv.Names;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Republish;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.internal.text.DurationText;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;

/** Validates the parts of a request, in the same way in a client and in a store. */
public final class RequestRules {
  /** The maximum length of a bucket description in UTF-8 bytes, as in NATS. */
  public static final int MAX_DESCRIPTION_BYTES = 4096;

  /** The maximum total size of bucket metadata in UTF-8 bytes, as in NATS. */
  public static final int MAX_METADATA_BYTES = 128 << 10;

  /**
   * The maximum length of a message ID in UTF-8 bytes. IDs are retained for the duplicate window.
   */
  public static final int MAX_MESSAGE_ID_BYTES = 1024;

  /** The maximum length of a subject or pattern in a bucket configuration, in UTF-8 bytes. */
  public static final int MAX_SUBJECT_BYTES = 1024;

  /** The maximum number of sources per bucket, and of mappings per source. */
  public static final int MAX_SOURCES = 64;

  /** The maximum duplicate window of a bucket. */
  public static final Duration MAX_DUPLICATE_WINDOW = Duration.ofDays(1);

  private RequestRules() {}

  /** Checks the number, keys and TTLs of the leases of a keep-alive. */
  public static void checkRenewals(List<LeaseKeeper.Renewal> renewals) {
    if (renewals.isEmpty() || renewals.size() > LeaseKeeper.MAX_LEASES) {
      throw new InvalidArgumentException(
          "a keep-alive must name 1 to %s leases, got %s"
              .formatted(LeaseKeeper.MAX_LEASES, renewals.size()));
    }
    for (LeaseKeeper.Renewal renewal : renewals) {
      Names.checkKey(renewal.lease().key());
      if (!renewal.ttl().isFinite()) {
        throw new InvalidArgumentException(
            "cannot keep lease '" + renewal.lease() + "' alive: give the TTL that it has");
      }
    }
  }

  /** Checks the names, revisions and headers of {@code transaction}, and returns it. */
  public static Transaction check(Transaction transaction) {
    transaction.conditions().forEach(RequestRules::check);
    check(transaction.operations());
    return transaction;
  }

  /** Checks each operation, and their order. */
  public static void check(List<Operation> operations) {
    for (int i = 0; i < operations.size(); i++) {
      Operation operation = check(operations.get(i));
      if (operation instanceof Operation.HandOver && i + 1 < operations.size()) {
        throw new InvalidArgumentException(
            ("the hand-over of key '%s' is operation %s of %s:"
                    + " it must be the last, since it takes one revision or two")
                .formatted(operation.key(), i + 1, operations.size()));
      }
    }
  }

  /** Checks the names and headers of {@code operation}, and returns it. */
  public static <T extends Operation> T check(T operation) {
    Names.checkKey(operation.key());
    int headerBytes = operation.headers().block().length();
    if (headerBytes > Headers.MAX_BLOCK_BYTES) {
      throw new LimitExceededException(
          "headers of key '%s' take %s bytes, at most %s are allowed"
              .formatted(operation.key(), headerBytes, Headers.MAX_BLOCK_BYTES),
          Headers.MAX_BLOCK_BYTES,
          headerBytes);
    }
    if (operation instanceof Operation.Put put) {
      LeaseRef owner = put.owner();
      if (owner != null) {
        Names.checkKey(owner.key());
      }
    } else if (operation instanceof Operation.HandOver handOver) {
      checkText("key prefix", handOver.queue(), Names.MAX_KEY_BYTES);
      if (handOver.key().startsWith(handOver.queue())) {
        throw new InvalidArgumentException(
            "cannot hand over key '%s': it lies under its own queue prefix '%s'"
                .formatted(handOver.key(), handOver.queue()));
      }
    }
    return operation;
  }

  /** Checks the names and revisions of {@code condition}. */
  public static void check(Condition condition) {
    if (condition instanceof Condition.KeyAt at) {
      Names.checkKey(at.key());
      checkRevision(at.key(), at.revision());
    } else if (condition instanceof Condition.KeyAbsent absent) {
      Names.checkKey(absent.key());
    } else if (condition instanceof Condition.KeyUntraced untraced) {
      Names.checkKey(untraced.key());
    } else if (condition instanceof Condition.KeyLive live) {
      Names.checkKey(live.key());
    } else if (condition instanceof Condition.LeaseAlive alive) {
      Names.checkKey(alive.lease().key());
    } else if (condition instanceof Condition.OldestUnder oldest) {
      checkText("key prefix", oldest.prefix(), Names.MAX_KEY_BYTES);
    } else if (condition instanceof Condition.NewestUnder newest) {
      checkText("key prefix", newest.prefix(), Names.MAX_KEY_BYTES);
    } else if (condition instanceof Condition.FewerUnder fewer) {
      checkText("key prefix", fewer.prefix(), Names.MAX_KEY_BYTES);
      checkCount(fewer);
    } else if (condition instanceof Condition.NewestMatching matching) {
      Names.checkFilter(matching.filter());
    } else if (condition instanceof Condition.LastMessageId last) {
      checkText("message id", last.id(), MAX_MESSAGE_ID_BYTES);
    }
  }

  private static void checkCount(Condition.FewerUnder fewer) {
    if (fewer.count() < 1) {
      throw new InvalidArgumentException(
          ("the condition 'fewer than %s live keys' under '%s' can never hold:"
                  + " the count must be at least 1")
              .formatted(fewer.count(), fewer.prefix()));
    }
  }

  /** Checks that {@code revision} is at least 1 and returns it. */
  public static long checkRevision(String key, long revision) {
    if (revision < 1) {
      throw new InvalidArgumentException(
          "expected revision %s of key '%s' must be at least 1; use create for a new key"
              .formatted(revision, key));
    }
    return revision;
  }

  /** Checks the texts and the duplicate window of {@code config}, and returns it. */
  public static BucketConfig check(BucketConfig config) {
    String bucket = "bucket '" + config.name() + "': ";
    checkText(bucket + "description", config.description(), MAX_DESCRIPTION_BYTES);
    long bytes = 0;
    for (var entry : config.metadata().entrySet()) {
      bytes += checkText(bucket + "metadata name", entry.getKey(), MAX_METADATA_BYTES);
      bytes += checkText(bucket + "metadata value", entry.getValue(), MAX_METADATA_BYTES);
    }
    if (bytes > MAX_METADATA_BYTES) {
      throw tooLong(bucket + "metadata", bytes, MAX_METADATA_BYTES);
    }
    Republish republish = config.republish();
    if (republish != null) {
      checkText(bucket + "republish source", republish.source(), MAX_SUBJECT_BYTES);
      checkText(bucket + "republish destination", republish.destination(), MAX_SUBJECT_BYTES);
      SubjectTransform.of(republish.source(), republish.destination());
    }
    check(bucket, config.sources());
    if (config.duplicateWindow().compareTo(MAX_DUPLICATE_WINDOW) > 0) {
      throw new InvalidArgumentException(
          "%sduplicate window must not be longer than %s, got %s"
              .formatted(
                  bucket,
                  DurationText.of(MAX_DUPLICATE_WINDOW),
                  DurationText.of(config.duplicateWindow())));
    }
    return config;
  }

  private static void check(String bucket, List<BucketSource> sources) {
    var ids = new HashSet<String>();
    for (BucketSource source : sources) {
      Names.checkBucket(source.bucket());
      if (source.mappings().isEmpty() || !ids.add(source.id())) {
        throw new InvalidArgumentException(
            bucket + "source '" + source.bucket() + "' is listed twice or has no mapping");
      }
      for (BucketSource.Mapping mapping : source.mappings()) {
        checkText(bucket + "source pattern", mapping.source(), MAX_SUBJECT_BYTES);
        checkText(bucket + "source destination", mapping.destination(), MAX_SUBJECT_BYTES);
        SubjectTransform.of(mapping.source(), mapping.destination());
      }
      if (ids.size() > MAX_SOURCES || source.mappings().size() > MAX_SOURCES) {
        throw new InvalidArgumentException(
            "%smore than %s sources, or mappings per source, are not allowed"
                .formatted(bucket, MAX_SOURCES));
      }
    }
  }

  /** Checks the length of a message ID. */
  public static void check(MessageId id) {
    if (id instanceof MessageId.Foreign foreign) {
      checkText("message id", foreign.id(), MAX_MESSAGE_ID_BYTES);
    } else if (id instanceof MessageId.Request request) {
      checkText("client of a request id", request.client(), MAX_MESSAGE_ID_BYTES);
    }
  }

  /** Validates {@code text} and returns its UTF-8 length. */
  public static int checkText(String what, String text, int maxBytes) {
    if (!isAscii(text) && !StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
      throw new InvalidArgumentException(
          what + " contains an unpaired surrogate and cannot be encoded as UTF-8");
    }
    int bytes = Names.utf8Length(text);
    if (bytes > maxBytes) {
      throw tooLong(what, bytes, maxBytes);
    }
    return bytes;
  }

  private static boolean isAscii(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) >= 0x80) {
        return false;
      }
    }
    return true;
  }

  private static InvalidArgumentException tooLong(String what, long bytes, int maxBytes) {
    return new InvalidArgumentException(
        what + " has " + bytes + " bytes of UTF-8, at most " + maxBytes + " are allowed");
  }
}
