/**
 * The keys, records and transactions of {@code docs/contributing/lock-protocol.md}. Sends no lock
 * requests itself.
 */
@NullMarked
package io.holdfast.locks.internal.protocol;

import org.jspecify.annotations.NullMarked;
