/** Runs annotated methods under a lock or on the leader. */
@NullMarked
package io.holdfast.spring.internal.method;

import org.jspecify.annotations.NullMarked;
