package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.Bytes;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.internal.wire.ExtensionSubject;
import io.holdfast.net.internal.wire.SeenRevision;
import io.holdfast.net.internal.wire.Version;
import java.util.List;

/** The extension's {@code INFO} request. */
public final class InfoRequest {
  /** The request body for {@link ExtensionSubject#info}. */
  public static final Bytes BODY = JsonBody.of(fields -> fields.number("v", Version.CURRENT));

  /** Asks for the reply only after a read barrier. A server of 0.12.0 answers at once. */
  static final Bytes AFTER_BARRIER =
      JsonBody.of(fields -> fields.number("v", Version.CURRENT).flag("wait", true));

  private InfoRequest() {}

  /** Returns a body that has the server check what the client has seen. */
  static Bytes checking(SeenRevisions seen, long maxPayload) {
    long limit = Math.min(SeenRevision.MAX_PER_REQUEST, maxPayload / SeenRevision.MAX_BYTES);
    List<SeenRevision> latest = seen.latest((int) limit);
    return latest.isEmpty()
        ? BODY
        : JsonBody.of(fields -> SeenRevision.write(fields.number("v", Version.CURRENT), latest));
  }
}
