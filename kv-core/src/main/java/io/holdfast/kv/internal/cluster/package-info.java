/**
 * The link between the nodes' servers, and the reports that {@code holdfast status} collects over
 * it.
 */
@NullMarked
package io.holdfast.kv.internal.cluster;

import org.jspecify.annotations.NullMarked;
