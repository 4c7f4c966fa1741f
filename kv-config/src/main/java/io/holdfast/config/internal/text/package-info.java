/** The text format of reports, staged changes and files of settings. */
@NullMarked
package io.holdfast.config.internal.text;

import org.jspecify.annotations.NullMarked;
