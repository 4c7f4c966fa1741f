package io.holdfast.simulation.contract;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.KeyValueStore;
import io.holdfast.kv.internal.engine.store.LocalStore;
import io.holdfast.kv.time.Clock;
import io.holdfast.testkit.Eventually;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;

/**
 * The contract tests of a {@link KeyValueStore}. Extend this class and implement {@link
 * #openStore}. Tests that need a missing capability are skipped.
 *
 * <p>Each test opens its own store and uses unique bucket names, so stores may share a server. A
 * store in virtual time also overrides {@link #advance}, {@link #await} and {@link #clock}; a
 * remote store overrides {@link #local}.
 */
@Tag("G1")
@Tag("G4")
@Tag("G26")
public abstract class KeyValueStoreContract
    implements BucketsContract,
        WritesContract,
        ReadsContract,
        TransactionsContract,
        LeasesContract,
        ExpiryContract,
        WatchesContract,
        InputContract,
        QuotaContract,
        LifecycleContract {
  private final String testId = "t" + Long.toString(System.nanoTime(), 36);
  private int names;
  private KeyValueStore store;
  private Bucket bucket;

  /** Opens a store; the test closes it. Called once per test. */
  protected abstract KeyValueStore openStore();

  /** Opens the store and makes the test's bucket. */
  @BeforeEach
  final void openForTest() {
    store = openStore();
    bucket = await(store.createBucketAsync(BucketConfig.builder(newName()).history(5).build()));
  }

  /** Closes the store. */
  @AfterEach
  final void closeAfterTest() {
    store.close();
  }

  @Override
  public final KeyValueStore store() {
    return store;
  }

  @Override
  public final Bucket bucket() {
    return bucket;
  }

  @Override
  public final String newName() {
    return testId + "-" + ++names;
  }

  /** Returns the store under test. Remote stores return their server's store instead. */
  @Override
  public LocalStore local() {
    return (LocalStore) store;
  }

  @Override
  public Clock clock() {
    return Clock.SYSTEM;
  }

  @Override
  public void advance(Duration time) {
    Eventually.pass(time);
  }

  @Override
  public <T> T await(CompletionStage<T> stage) {
    return Eventually.within(PATIENCE, stage);
  }
}
