package io.holdfast.net.internal.wire;

import java.util.Set;

/**
 * Handles subjects from clients configured with a JetStream domain or API prefix. {@code
 * $JS.<domain>.API.<rest>} means {@code $JS.API.<rest>}, and {@code $JS.<domain>.API.$KV.<rest>}
 * means {@code $KV.<rest>}.
 */
public final class DomainSubject {
  private static final String ROOT = "$JS.";
  private static final String API = "API.";

  /** Tokens after {@code $JS.} that are not domain names. */
  private static final Set<String> RESERVED = Set.of("API", "ACK", "FC", "EVENT");

  private DomainSubject() {}

  /** Returns the subject with its domain removed, if it has one. */
  public static String withoutDomain(String subject) {
    if (!subject.startsWith(ROOT)) {
      return subject;
    }
    int dot = subject.indexOf('.', ROOT.length());
    if (dot <= ROOT.length() || !subject.startsWith(API, dot + 1)) {
      return subject;
    }
    if (RESERVED.contains(subject.substring(ROOT.length(), dot))) {
      return subject;
    }
    String rest = subject.substring(dot + 1 + API.length());
    return rest.startsWith("$KV.") ? rest : ROOT + API + rest;
  }

  /** Addresses an API request or a write to {@code domain}. Other subjects stay as they are. */
  public static String withDomain(String domain, String subject) {
    if (subject.startsWith(ROOT + API)) {
      return ROOT + domain + '.' + subject.substring(ROOT.length());
    }
    return subject.startsWith("$KV.") ? ROOT + domain + '.' + API + subject : subject;
  }
}
