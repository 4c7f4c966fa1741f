/** The mailbox, lease, requests and watches that all operations of one client share. */
@NullMarked
package io.holdfast.locks.internal.session;

import org.jspecify.annotations.NullMarked;
