/** Proxies, forwarding classes, seeds and other support for Holdfast's own tests. */
@NullMarked
package io.holdfast.simulation.support;

import org.jspecify.annotations.NullMarked;
