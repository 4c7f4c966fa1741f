/** Implementation of configuration views. Not part of the API. */
@NullMarked
package io.holdfast.config.internal;

import org.jspecify.annotations.NullMarked;
