package io.holdfast.election;

import io.holdfast.kv.Bytes;

/**
 * A participant in an election, as recorded in the store.
 *
 * @param owner its owner label
 * @param value the value that it publishes or will publish as the leader. On plain NATS, only the
 *     leader has one.
 * @param leader whether it is the leader
 */
public record Candidate(String owner, Bytes value, boolean leader) {}
