/** The sidecar that serves locks over HTTP. */
@NullMarked
package io.holdfast.cli.agent;

import org.jspecify.annotations.NullMarked;
