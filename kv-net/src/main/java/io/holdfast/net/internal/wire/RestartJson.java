package io.holdfast.net.internal.wire;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.internal.cluster.RestartReport;
import io.holdfast.kv.internal.cluster.RestartReport.Trust;
import io.holdfast.net.internal.json.JsonBody;
import io.holdfast.net.internal.json.JsonFields;
import java.util.List;

/** Encodes and decodes the nodes' restart reports. */
public final class RestartJson {
  /** The flag of the request, and the field of the reply. */
  public static final String FIELD = "restart";

  private RestartJson() {}

  public static Bytes write(List<RestartReport> reports) {
    return JsonBody.of(body -> body.objects(FIELD, reports, RestartJson::write));
  }

  private static void write(JsonBody out, RestartReport report) {
    out.text("node", report.node())
        .texts("unreachable", report.unreachable())
        .text("refusal", report.refusal())
        .texts("chain", report.now().chain())
        .texts("cas", report.now().authorities())
        .texts("next_chain", report.next().chain())
        .texts("next_cas", report.next().authorities());
  }

  public static List<RestartReport> read(JsonFields fields) {
    return fields.objects(FIELD).stream()
        .map(node ->
            new RestartReport(
                node.text("node"),
                node.texts("unreachable"),
                node.text("refusal"),
                new Trust(node.texts("chain"), node.texts("cas")),
                new Trust(node.texts("next_chain"), node.texts("next_cas"))))
        .toList();
  }
}
