/** Implements views: bound values, listeners, the local copy and metrics. */
@NullMarked
package io.holdfast.config.internal.view;

import org.jspecify.annotations.NullMarked;
