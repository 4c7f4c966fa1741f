package io.holdfast.config.internal.snapshot;

import io.holdfast.kv.Bytes;

/** A stored value and the revision that wrote it. */
public record StoredValue(long revision, Bytes value) {}
