package io.holdfast.samples;

import io.holdfast.kv.Bucket;
import io.holdfast.kv.BucketConfig;
import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Entry;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.store.InMemoryStore;

/** Moves money between two keys in one transaction, without a lock. */
public final class TransferSample {
  private static final int MAX_ATTEMPTS = 1000;

  private TransferSample() {}

  /** Runs on a store in memory. */
  public static void main(String[] args) throws InterruptedException {
    try (var store = InMemoryStore.open()) {
      Bucket accounts = store.createBucket(BucketConfig.of("accounts"));
      accounts.put("checking", "100");
      accounts.put("savings", "0");
      System.out.println("first transfer of 70: " + transfer(accounts, "checking", "savings", 70));
      System.out.println("second transfer of 70: " + transfer(accounts, "checking", "savings", 70));
      System.out.println("savings: " + balance(accounts.get("savings").orElseThrow()));
    }
  }

  /** Transfers between two different accounts. Returns false if the funds are insufficient. */
  static boolean transfer(Bucket accounts, String from, String to, long amount)
      throws InterruptedException {
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      Entry source = accounts.get(from).orElseThrow();
      Entry target = accounts.get(to).orElseThrow();
      if (balance(source) < amount) {
        return false;
      }
      var transfer =
          Transaction.when(new Condition.KeyAt(from, source.revision()))
              .and(new Condition.KeyAt(to, target.revision()))
              .then(Operation.Put.of(from, bytes(balance(source) - amount)))
              .then(Operation.Put.of(to, bytes(balance(target) + amount)))
              .build();
      if (accounts.commit(transfer) instanceof Transaction.Result.Committed) {
        return true;
      }
    }
    throw new IllegalStateException("cannot transfer: the accounts keep changing; try again later");
  }

  static long balance(Entry account) {
    return Long.parseLong(account.value().utf8());
  }

  private static Bytes bytes(long balance) {
    return Bytes.utf8(Long.toString(balance));
  }
}
