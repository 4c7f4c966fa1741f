package io.holdfast.config;

import io.holdfast.config.internal.rollout.InstanceReports;
import io.holdfast.kv.Bucket;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.NotFoundException;
import io.holdfast.kv.Waiting;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The named instances that watch a configuration bucket; see {@link
 * ConfigOptions#instance(String)}. Immutable.
 *
 * <p>Their reports are stored in a separate bucket, so they neither consume configuration revisions
 * nor wake other views. An instance disappears immediately when closed, or 90 seconds after a
 * crash.
 *
 * @param revision the latest revision of the configuration bucket
 * @param instances the latest report of each instance, sorted by name
 */
public record Fleet(long revision, List<InstanceReport> instances) {

  /** Creates a fleet with a copy of the reports. */
  public Fleet {
    instances = List.copyOf(instances);
  }

  /**
   * Tests whether an instance is up to date.
   *
   * @param instance the instance's report
   * @return true if its view is current and at the latest revision
   */
  public boolean isCurrent(InstanceReport instance) {
    return instance.state() == ConfigView.State.CURRENT && instance.revision() >= revision;
  }

  /**
   * Lists the instances that reject a setting which a staged change writes. Instances report a
   * rejection within 2 seconds.
   *
   * @param change the staged change
   * @return one line per instance, with its name and first reason
   */
  public List<String> refusalsOf(StagedChange change) {
    return instances.stream().flatMap(each -> each.rejectionOf(change).stream()).toList();
  }

  /**
   * Reads the instance reports of a bucket. The stage fails with {@link NotFoundException} if the
   * bucket does not exist.
   *
   * @param store the store
   * @param bucket the name of the configuration bucket
   * @return a stage with the fleet
   */
  public static CompletionStage<Fleet> ofAsync(KeyValueStore store, String bucket) {
    // Read the revision first, so that a concurrent write cannot make instances appear behind.
    return store
        .bucketAsync(bucket)
        .thenCompose(Bucket::statusAsync)
        .thenCompose(status ->
            InstanceReports.readAll(store, bucket)
                .thenApply(reports -> new Fleet(status.lastRevision(), reports)));
  }

  /**
   * Reads the instance reports of a bucket.
   *
   * @param store the store
   * @param bucket the name of the configuration bucket
   * @return the fleet
   * @throws NotFoundException if the bucket does not exist
   * @throws InterruptedException if interrupted while waiting
   */
  public static Fleet of(KeyValueStore store, String bucket) throws InterruptedException {
    return Waiting.on(ofAsync(store, bucket));
  }
}
