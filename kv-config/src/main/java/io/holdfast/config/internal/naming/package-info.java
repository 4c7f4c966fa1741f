/** The names of settings: their spellings, their lists and their order. */
@NullMarked
package io.holdfast.config.internal.naming;

import org.jspecify.annotations.NullMarked;
