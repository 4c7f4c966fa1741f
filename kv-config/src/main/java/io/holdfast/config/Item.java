package io.holdfast.config;

import io.holdfast.kv.Bytes;

/** A stored value and the revision that wrote it. */
record Item(long revision, Bytes value) {}
