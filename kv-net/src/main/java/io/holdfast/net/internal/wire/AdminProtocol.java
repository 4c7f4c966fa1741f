package io.holdfast.net.internal.wire;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.cluster.QuotaStatus;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.internal.json.JsonFields;

/** The subjects and shared encodings of backup and quota requests. */
public final class AdminProtocol {
  public static final String PREFIX = "$HOLDFAST.API.ADMIN.";
  public static final String BACKUP = PREFIX + "BACKUP";
  public static final String QUOTA = PREFIX + "QUOTA";

  private AdminProtocol() {}

  public static Bytes encode(QuotaStatus status) {
    return JsonBody.of(body ->
        body.number("used", status.used())
            .number("quota", status.quota())
            .flag("default", status.isDefault())
            .optionalNumber("heap", status.heap(), 0));
  }

  public static QuotaStatus quota(JsonFields fields) {
    return new QuotaStatus(
        fields.number("used"),
        fields.number("quota"),
        fields.flag("default"),
        fields.number("heap", 0));
  }
}
