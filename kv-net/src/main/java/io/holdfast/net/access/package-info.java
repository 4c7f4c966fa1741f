/**
 * Authentication and authorization of clients, configured with {@link
 * io.holdfast.net.access.AccessRules} and {@link io.holdfast.net.access.Permissions}.
 */
@NullMarked
package io.holdfast.net.access;

import org.jspecify.annotations.NullMarked;
