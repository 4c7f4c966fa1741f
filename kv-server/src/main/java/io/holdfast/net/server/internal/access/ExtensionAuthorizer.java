package io.holdfast.net.server.internal.access;

import io.holdfast.kv.Condition;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.UnauthorisedException;
import io.holdfast.kv.internal.LeaseKeeper;
import io.holdfast.net.access.Permissions;
import io.holdfast.net.access.SubjectRules;
import io.holdfast.net.internal.wire.Subjects;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rules that a user has for NATS subjects to the equivalent extension requests, key by
 * key (guarantee G40). The session has already checked the request's own subject. Each check throws
 * {@link UnauthorisedException}. Immutable.
 */
public final class ExtensionAuthorizer {
  private static final String API = "$JS.API.";
  private static final String CLUSTER = "$HOLDFAST.API.CLUSTER.";

  private final SubjectRules rules;
  private final String subject;
  private final String bucket;

  /**
   * Creates the checks for a request to {@code subject}; {@code bucket} is empty if it has none.
   */
  public ExtensionAuthorizer(Permissions user, String subject, String bucket) {
    this.rules = user.publish();
    this.subject = subject;
    this.bucket = bucket;
  }

  /** Checks a request for the bucket's status. */
  public void checkStatus() {
    refuseIf(denial(API + "STREAM.INFO." + stream(bucket)));
  }

  /**
   * Checks a read of one key.
   *
   * @param direct whether the bucket serves direct gets; otherwise NATS clients use {@code MSG.GET}
   */
  public void checkGet(String key, boolean byRevision, boolean direct) {
    refuseIf(readViolation(key));
    if (!direct) {
      refuseIf(denial(messageGet(bucket)));
    } else if (byRevision) {
      refuseIf(denial(directGet(bucket)));
    }
  }

  /** Checks a listing. It is refused whole, because a partial listing would mislead a lock. */
  public void checkList(List<String> filters) {
    for (String filter : filters) {
      refuseIf(readViolation(filter));
      refuseIf(denial(consumer(bucket) + "." + keys(bucket, filter)));
    }
  }

  /** Checks every key that a transaction can write, copy or test. */
  public void checkTransaction(Transaction transaction) {
    for (Operation operation : transaction.operations()) {
      refuseIf(writeViolation(operation.key()));
      if (operation instanceof Operation.Put put && put.rollup() == Operation.Rollup.BUCKET) {
        refuseIf(writeViolation(">"));
      } else if (operation instanceof Operation.HandOver handOver) {
        // It deletes an entry of the queue and copies its value to another key.
        refuseIf(writeViolation(under(handOver.queue())));
        refuseIf(readViolation(under(handOver.queue())));
      }
    }
    for (Condition condition : transaction.conditions()) {
      // A condition reveals a revision, which both readers and writers of the key can learn.
      String filter = testedKeys(condition);
      if (filter != null && writeViolation(filter) != null) {
        refuseIf(readViolation(filter));
      }
    }
  }

  /** Checks a keep-alive as a write to each of its leases. */
  public void checkKeepAlive(List<LeaseKeeper.Renewal> renewals) {
    for (LeaseKeeper.Renewal renewal : renewals) {
      refuseIf(writeViolation(renewal.lease().key()));
    }
  }

  /** Checks a request for the cluster's status. */
  public void checkClusterStatus() {
    if (!hasClusterGrant()) {
      refuseIf(denial(API + "INFO"));
    }
  }

  /** Checks a change of members or leader. A new member receives a copy of every bucket. */
  public void checkClusterChange() {
    if (!hasClusterGrant()) {
      refuseIf("a restricted user needs this subject or '" + CLUSTER + ">' in its allow list");
    }
  }

  /** Returns whether the allow list names the request's cluster subject explicitly. */
  public boolean hasClusterGrant() {
    return rules.allow().stream()
        .anyMatch(allowed -> allowed.startsWith(CLUSTER) && Subjects.matches(allowed, subject));
  }

  /** Returns null for a condition on the bucket as a whole, which any publish may carry. */
  private static @Nullable String testedKeys(Condition condition) {
    return switch (condition) {
      case Condition.KeyAt at -> at.key();
      case Condition.KeyAbsent absent -> absent.key();
      case Condition.KeyUntraced untraced -> untraced.key();
      case Condition.KeyLive live -> live.key();
      case Condition.LeaseAlive alive -> alive.lease().key();
      case Condition.OldestUnder oldest -> under(oldest.prefix());
      case Condition.NewestUnder newest -> under(newest.prefix());
      case Condition.FewerUnder fewer -> under(fewer.prefix());
      case Condition.NewestMatching newest -> newest.filter();
      case Condition.BucketAt _, Condition.LastMessageId _ -> null;
    };
  }

  /** Returns the narrowest filter that covers a prefix, which may end inside a token. */
  private static String under(String prefix) {
    return prefix.substring(0, prefix.lastIndexOf('.') + 1) + ">";
  }

  private @Nullable String writeViolation(String filter) {
    return violation(ExtensionAuthorizer::writeSubjects, filter);
  }

  private @Nullable String readViolation(String filter) {
    return violation(ExtensionAuthorizer::readSubjects, filter);
  }

  /** The NATS subjects for one kind of access. Denials are matched against the first. */
  private interface Equivalents {
    List<String> of(String bucket, String filter);
  }

  private @Nullable String violation(Equivalents equivalents, String filter) {
    List<String> subjects = equivalents.of(bucket, filter);
    String denial = denial(subjects.get(0));
    if (denial != null || allows(subjects, Subjects::covers)) {
      return denial;
    }
    // A grant of the extension stands alone, unless the allow list selects buckets or keys for
    // this kind of access. Rules for other buckets do not narrow a grant that names this one.
    String scope = rules.allow().contains(subject) ? bucket : "*";
    return allows(equivalents.of(scope, ">"), Subjects::overlap)
        ? "its NATS equivalent '" + subjects.get(0) + "' is not in the allow list"
        : null;
  }

  private boolean allows(List<String> subjects, BiPredicate<String, String> relation) {
    for (String wanted : subjects) {
      for (String allowed : rules.allow()) {
        if (relation.test(allowed, wanted)) {
          return true;
        }
      }
    }
    return false;
  }

  private @Nullable String denial(String pattern) {
    for (String denied : rules.deny()) {
      if (Subjects.overlap(denied, pattern)) {
        return "a deny rule matches its NATS equivalent '" + pattern + "'";
      }
    }
    return null;
  }

  private void refuseIf(@Nullable String cause) {
    if (cause != null) {
      throw new UnauthorisedException(
          "request to '" + subject + "' is not permitted: " + cause + "; ask for that permission");
    }
  }

  private static List<String> writeSubjects(String bucket, String filter) {
    return List.of(keys(bucket, filter));
  }

  private static List<String> readSubjects(String bucket, String filter) {
    String keys = "." + keys(bucket, filter);
    return List.of(
        directGet(bucket) + keys, consumer(bucket) + keys, directGet(bucket), messageGet(bucket));
  }

  private static String keys(String bucket, String filter) {
    return "$KV." + bucket + "." + filter;
  }

  private static String directGet(String bucket) {
    return API + "DIRECT.GET." + stream(bucket);
  }

  private static String messageGet(String bucket) {
    return API + "STREAM.MSG.GET." + stream(bucket);
  }

  /** Clients pick random consumer names, so a rule for one name does not apply. */
  private static String consumer(String bucket) {
    return API + "CONSUMER.CREATE." + stream(bucket) + ".NAME";
  }

  private static String stream(String bucket) {
    return bucket.equals("*") ? bucket : "KV_" + bucket;
  }
}
