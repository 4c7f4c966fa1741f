/** Utilities shared by Holdfast's modules. Not API. */
@NullMarked
package io.holdfast.kv.internal;

import org.jspecify.annotations.NullMarked;
