/**
 * The life cycle common to all lock types. {@code mutex.acquire} passes through, in this order:
 *
 * <ol>
 *   <li>{@code mutex.QueuedMutex}, the mutex that the caller sees;
 *   <li>{@code Acquirer}, which has the blocking, asynchronous and try variants;
 *   <li>{@code Acquisition}, one call, from here on in the session's mailbox;
 *   <li>{@code session.WaitingCall}, its superclass, with the timeout and cancellation;
 *   <li>{@code Admission}, which has all waiting callers of the client;
 *   <li>{@code CallerQueue}, the callers of one lock, who share tickets in an overload;
 *   <li>{@code AcquireLoop}, which makes attempts until one is granted;
 *   <li>{@code mutex.MutexRequest}, which creates each attempt;
 *   <li>{@code LeasedAttempt}, which waits for the session's lease;
 *   <li>{@code mutex.MutexAttempt}, which takes the lock, or stores a ticket and waits;
 *   <li>{@code QueuedAttempt}, its superclass, which cancels and cleans up;
 *   <li>{@code HeldLock}, the caller's handle, which {@code HoldRelease} ends.
 * </ol>
 */
@NullMarked
package io.holdfast.locks.internal.hold;

import org.jspecify.annotations.NullMarked;
