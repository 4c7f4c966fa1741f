package io.holdfast.kv.internal.engine.table;

import io.holdfast.kv.Entry;
import io.holdfast.kv.Republish;

/**
 * An entry to republish. Immutable.
 *
 * @param rule the bucket's rule at the time of the write
 * @param entry the entry
 * @param previousRevision the key's previous revision, or 0 if none
 */
public record Republication(Republish rule, Entry entry, long previousRevision) {}
