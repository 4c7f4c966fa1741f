/** Logging that neither blocks nor fails the work that it reports. */
@NullMarked
package io.holdfast.kv.internal.logging;

import org.jspecify.annotations.NullMarked;
