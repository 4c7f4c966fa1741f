package io.holdfast.net.access;

import io.holdfast.net.internal.wire.DomainSubject;
import io.holdfast.net.internal.wire.Subjects;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The subjects that a user may publish and subscribe to. A user with any restriction receives no
 * replies to other clients, and their requests to the store only under an allow rule that names
 * them, such as {@code $KV.audit.>}.
 *
 * @param publish the rules for publishing
 * @param subscribe the rules for subscribing
 * @param ownInboxes whether the user may also subscribe to {@code _INBOX.<id>…} with a literal id;
 *     a wildcard id would expose replies to other clients
 */
public record Permissions(SubjectRules publish, SubjectRules subscribe, boolean ownInboxes) {
  /** Permissions without restrictions. */
  public static final Permissions ALL = new Permissions(SubjectRules.ALL, SubjectRules.ALL, false);

  private static final String TRANSACTIONS = "$HOLDFAST.API.TXN.";

  /**
   * Creates permissions that grant only access to buckets.
   *
   * @param rights the access level by bucket name; {@code *} means all buckets
   * @return the permissions
   */
  public static Permissions ofBuckets(Map<String, BucketRight> rights) {
    return new Permissions(SubjectRules.NONE, SubjectRules.NONE, false).and(rights);
  }

  /**
   * Returns a copy that also grants access to buckets.
   *
   * @param rights the access level by bucket name; {@code *} means all buckets
   * @return the combined permissions
   */
  public Permissions and(Map<String, BucketRight> rights) {
    var subjects = new ArrayList<String>();
    rights.forEach((bucket, right) -> subjects.addAll(right.subjects(bucket)));
    return new Permissions(publish.and(subjects), subscribe, ownInboxes || !rights.isEmpty());
  }

  /** {@return a copy that may also read the cluster status, without access to further buckets} */
  public Permissions andMonitoring() {
    return new Permissions(
        publish.and(List.of("$HOLDFAST.API.INFO", "$HOLDFAST.API.CLUSTER.STATUS", "$JS.API.INFO")),
        subscribe,
        true);
  }

  /** {@return whether there are no restrictions} */
  public boolean isAll() {
    return publish.isAll() && subscribe.isAll();
  }

  /**
   * Checks a publish. A subject with a domain ({@code $JS.<domain>.API.…}) must also be allowed
   * without it, so that a domain cannot bypass a deny rule.
   *
   * @param subject a literal subject
   * @return whether the user may publish to it
   */
  public boolean mayPublish(String subject) {
    if (!publish.permit(subject)) {
      return false;
    }
    String plain = DomainSubject.withoutDomain(subject);
    return plain.equals(subject) || publish.permit(plain);
  }

  /**
   * Checks publishing to a set of subjects.
   *
   * @param pattern a subject that may contain wildcards
   * @return whether the user may publish to every matching subject
   */
  public boolean mayPublishAll(String pattern) {
    return publish.permitPattern(pattern) && !publish.deniesAnyOf(pattern);
  }

  /**
   * Checks a subscription.
   *
   * @param pattern a subject that may contain wildcards
   * @return whether the user may subscribe to it
   */
  public boolean maySubscribe(String pattern) {
    return (subscribe.permitPattern(pattern)
            || (ownInboxes && PrivateSubjects.namesOneInbox(pattern)))
        && hiddenFrom(pattern).stream().noneMatch(hidden -> Subjects.covers(hidden, pattern));
  }

  /**
   * Lists what a subscription must not receive.
   *
   * @param pattern the subscription's subject
   * @return the deny rules, and the requests and replies of other clients that the pattern matches
   */
  public List<String> deniedTo(String pattern) {
    var denied = new ArrayList<>(subscribe.deny());
    denied.addAll(hiddenFrom(pattern));
    return denied;
  }

  private List<String> hiddenFrom(String pattern) {
    return isAll() ? List.of() : PrivateSubjects.hiddenFrom(pattern, subscribe.allow());
  }

  /**
   * Determines whether a subscription may match denied messages.
   *
   * @param pattern the subscription's subject
   * @return whether each message must be checked with {@link #mayReceive}
   */
  public boolean filters(String pattern) {
    return !subscribe.deny().isEmpty()
        && (subscribe.deniesAnyOf(pattern) || Subjects.overlap(pattern, TRANSACTIONS + "*"));
  }

  /**
   * Checks a delivery against the deny rules.
   *
   * @param subject the message's subject
   * @return whether the user may receive the message
   */
  public boolean mayReceive(String subject) {
    // The body of a transaction may carry a value for any key of its bucket.
    if (subject.startsWith(TRANSACTIONS)
        && subscribe.deniesAnyOf("$KV." + subject.substring(TRANSACTIONS.length()) + ".>")) {
      return false;
    }
    return subscribe.deny().stream().noneMatch(denied -> Subjects.matches(denied, subject));
  }
}
