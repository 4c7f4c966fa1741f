/** Server URLs and the credentials that a client presents. */
@NullMarked
package io.holdfast.net.remote.internal.login;

import org.jspecify.annotations.NullMarked;
