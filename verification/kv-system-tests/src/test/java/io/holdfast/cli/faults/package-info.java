/** Clusters of real servers under faults, real clients on them, and what both may never show. */
@NullMarked
package io.holdfast.cli.faults;

import org.jspecify.annotations.NullMarked;
