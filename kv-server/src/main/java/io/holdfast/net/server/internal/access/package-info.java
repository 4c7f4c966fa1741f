/** Checks logins and the rights of requests, and writes the audit log. */
@NullMarked
package io.holdfast.net.server.internal.access;

import org.jspecify.annotations.NullMarked;
