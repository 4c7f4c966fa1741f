/** A servlet filter that checks fencing tokens. Requires Servlet API 6 from the container. */
@NullMarked
package io.holdfast.locks.fencing.servlet;

import org.jspecify.annotations.NullMarked;
