package io.holdfast.net.internal.wire;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.internal.cluster.NodeFinding;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.internal.json.JsonFields;
import java.util.List;

/** Encodes and decodes the nodes' findings. */
public final class FindingsJson {
  /** The flag of the request, and the field of the reply. */
  public static final String FIELD = "findings";

  private FindingsJson() {}

  public static Bytes write(List<NodeFinding> findings) {
    return JsonBody.of(body -> body.objects(FIELD, findings, FindingsJson::write));
  }

  private static void write(JsonBody out, NodeFinding finding) {
    out.text("node", finding.node()).text("kind", finding.kind()).text("text", finding.text());
  }

  public static List<NodeFinding> read(JsonFields fields) {
    return fields.objects(FIELD).stream()
        .map(each -> new NodeFinding(each.text("node"), each.text("kind"), each.text("text")))
        .toList();
  }
}
