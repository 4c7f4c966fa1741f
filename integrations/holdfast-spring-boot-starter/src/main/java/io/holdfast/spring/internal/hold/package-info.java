/**
 * The two rules that every entry point shares: a hold outlasts its work and that work's commit, and
 * work whose hold is lost does not commit.
 */
@NullMarked
package io.holdfast.spring.internal.hold;

import org.jspecify.annotations.NullMarked;
