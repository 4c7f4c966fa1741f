/**
 * What the client and the server both read and write: subjects, header values, and the messages of
 * the wire extension ({@code docs/contributing/wire-extension.md}).
 */
@NullMarked
package io.holdfast.net.internal.wire;

import org.jspecify.annotations.NullMarked;
