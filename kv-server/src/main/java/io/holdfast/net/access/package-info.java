/**
 * The users of a server and their rights: {@link io.holdfast.net.access.AccessRules} and {@link
 * io.holdfast.net.access.Permissions}.
 */
@NullMarked
package io.holdfast.net.access;

import org.jspecify.annotations.NullMarked;
