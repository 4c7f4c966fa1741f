package io.holdfast.election;

import io.holdfast.kv.Bytes;
import io.holdfast.kv.FencingToken;

/**
 * The leader recorded in the store.
 *
 * @param epoch the fencing token of its term
 * @param value the value that it publishes
 * @param owner its owner label
 */
public record Leader(FencingToken epoch, Bytes value, String owner) {}
