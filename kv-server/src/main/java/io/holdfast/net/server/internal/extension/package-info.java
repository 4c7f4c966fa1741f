/** Serves the requests of the wire extension ({@code docs/contributing/wire-extension.md}). */
@NullMarked
package io.holdfast.net.server.internal.extension;

import org.jspecify.annotations.NullMarked;
