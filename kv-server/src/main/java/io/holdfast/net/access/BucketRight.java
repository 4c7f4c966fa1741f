package io.holdfast.net.access;

import java.util.ArrayList;
import java.util.List;

/**
 * A level of access to a bucket. Each level includes the lower ones.
 *
 * <p>A level grants the subjects that NATS key/value clients and the Holdfast extension publish to.
 * The bucket name {@code *} means all buckets.
 */
public enum BucketRight {
  /** Allows opening the bucket, get, watch, key listing and history. */
  READ,
  /**
   * Also allows put, create, update, delete, purge, transactions and changing durable consumers.
   */
  WRITE,
  /** Also allows creating, reconfiguring and deleting the bucket. */
  MANAGE;

  private static final String ANY = "*";

  /** Returns the publish subjects that this level grants. */
  List<String> subjects(String bucket) {
    var subjects = new ArrayList<String>();
    addReading(bucket, subjects);
    if (compareTo(WRITE) >= 0) {
      addWriting(bucket, subjects);
    }
    if (this == MANAGE) {
      addManaging(bucket, subjects);
    }
    return subjects;
  }

  private static void addReading(String bucket, List<String> subjects) {
    String stream = stream(bucket);
    subjects.add("$JS.API.INFO");
    subjects.add("$JS.API.STREAM.INFO." + stream);
    subjects.add("$JS.API.STREAM.MSG.GET." + stream);
    subjects.add("$JS.API.DIRECT.GET." + stream);
    subjects.add("$JS.API.DIRECT.GET." + stream + ".>");
    subjects.add("$JS.API.CONSUMER.CREATE." + stream);
    subjects.add("$JS.API.CONSUMER.CREATE." + stream + ".>");
    subjects.add("$JS.API.CONSUMER.INFO." + stream + ".*");
    subjects.add("$JS.API.CONSUMER.DELETE." + stream + ".*");
    subjects.add("$JS.FC." + stream + ".>");
    subjects.add("$HOLDFAST.API.INFO");
    subjects.add("$HOLDFAST.API.STATUS." + bucket);
    subjects.add("$HOLDFAST.API.GET." + bucket);
    subjects.add("$HOLDFAST.API.LIST." + bucket);
  }

  private static void addWriting(String bucket, List<String> subjects) {
    subjects.add("$KV." + bucket + ".>");
    subjects.add("$JS.API.STREAM.PURGE." + stream(bucket));
    subjects.add("$HOLDFAST.API.TXN." + bucket);
  }

  private static void addManaging(String bucket, List<String> subjects) {
    String stream = stream(bucket);
    subjects.add("$JS.API.STREAM.CREATE." + stream);
    subjects.add("$JS.API.STREAM.UPDATE." + stream);
    subjects.add("$JS.API.STREAM.DELETE." + stream);
    subjects.add("$JS.API.STREAM.MSG.DELETE." + stream);
    if (bucket.equals(ANY)) {
      // These requests reveal every bucket.
      subjects.add("$JS.API.STREAM.NAMES");
      subjects.add("$JS.API.STREAM.LIST");
    }
  }

  /** A wildcard must be a whole token, so {@code KV_*} would not match. */
  private static String stream(String bucket) {
    return bucket.equals(ANY) ? ANY : "KV_" + bucket;
  }
}
