/** The backup file format. */
@NullMarked
package io.holdfast.kv.internal.backup;

import org.jspecify.annotations.NullMarked;
