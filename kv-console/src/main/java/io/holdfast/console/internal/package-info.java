/**
 * The web console: static files, and the JSON views that they poll. The JSON is not a stable API.
 */
@NullMarked
package io.holdfast.console.internal;

import org.jspecify.annotations.NullMarked;
