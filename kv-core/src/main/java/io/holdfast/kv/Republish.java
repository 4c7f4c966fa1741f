package io.holdfast.kv;

/**
 * A rule that republishes matching entries to core NATS subscribers, at most once, as in the NATS
 * {@code republish} setting. Key {@code k} in bucket {@code B} has the subject {@code $KV.B.k}.
 * Immutable.
 *
 * @param source the subject pattern to match; {@code >} matches all
 * @param destination the new subject; see {@code SubjectTransform}
 * @param headersOnly whether to omit the value
 */
public record Republish(String source, String destination, boolean headersOnly) {}
