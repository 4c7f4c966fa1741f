package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.Bytes;
import io.holdfast.net.extension.ExtensionSubject;
import io.holdfast.net.extension.Version;
import io.holdfast.net.json.JsonBody;

/** The extension's {@code INFO} request. */
public final class InfoRequest {
  /** The request body for {@link ExtensionSubject#info}. */
  public static final Bytes BODY = JsonBody.of(fields -> fields.number("v", Version.CURRENT));

  private InfoRequest() {}
}
