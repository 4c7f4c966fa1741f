package io.holdfast.locks;

import io.holdfast.kv.LeaseRef;
import java.io.Serializable;
import java.time.Duration;

/**
 * The status of the lease that keeps all holds of one {@link Locks} client alive.
 *
 * @param lease the identity of the lease, which is never reused
 * @param state the state; {@link HoldState.Released} after the client was closed
 * @param safeFor how long the lease remains valid without a further renewal; zero if it is lost or
 *     in doubt
 */
public record LeaseStatus(LeaseRef lease, HoldState state, Duration safeFor)
    implements Serializable {}
