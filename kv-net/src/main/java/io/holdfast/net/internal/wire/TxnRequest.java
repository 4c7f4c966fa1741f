package io.holdfast.net.internal.wire;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.Condition;
import io.holdfast.kv.Operation;
import io.holdfast.kv.Transaction;
import io.holdfast.kv.internal.MessageId;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.internal.json.JsonFields;
import java.util.List;

/**
 * A {@code TXN} request.
 *
 * @param transaction the conditions and operations
 * @param id the request number for deduplication, or {@link MessageId#NONE}
 * @param timeoutMillis how long after receipt the server may still apply it, or 0 for no limit
 */
public record TxnRequest(Transaction transaction, MessageId id, long timeoutMillis) {
  /** Encodes this request as JSON. */
  public Bytes toBody() {
    return JsonBody.of(body -> {
      body.number("v", Version.CURRENT);
      if (!transaction.conditions().isEmpty()) {
        body.objects("conditions", transaction.conditions(), ConditionJson::write);
      }
      body.objects("operations", transaction.operations(), OperationJson::write);
      if (id instanceof MessageId.Request request) {
        body.text("request", RequestNumber.format(request));
      }
      body.optionalNumber("timeout_ms", timeoutMillis, 0);
    });
  }

  /** Decodes a request whose version has already been checked. */
  public static TxnRequest read(JsonFields fields) {
    List<Condition> conditions =
        fields.objects("conditions").stream().map(ConditionJson::read).toList();
    List<Operation> operations =
        fields.objects("operations").stream().map(OperationJson::read).toList();
    MessageId id = id(fields);
    long timeoutMillis = timeoutMillis(fields);
    return new TxnRequest(new Transaction(conditions, operations), id, timeoutMillis);
  }

  public static long timeoutMillis(JsonFields fields) {
    long timeoutMillis = fields.number("timeout_ms", 0);
    if (timeoutMillis < 0) {
      throw fields.wrong("timeout_ms", "0 or positive");
    }
    return timeoutMillis;
  }

  public static MessageId id(JsonFields fields) {
    return fields
        .optionalText("request")
        .<MessageId>map(RequestNumber::parse)
        .orElse(MessageId.NONE);
  }
}
