/**
 * The Holdfast wire extension ({@code docs/contributing/wire-extension.md}): its messages, the JSON
 * codecs shared by client and server, and the services that handle them.
 */
@NullMarked
package io.holdfast.net.extension;

import org.jspecify.annotations.NullMarked;
