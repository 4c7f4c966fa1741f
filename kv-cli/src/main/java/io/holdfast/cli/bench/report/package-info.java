/** Aggregates results and prints them as text, Markdown or JSON. */
@NullMarked
package io.holdfast.cli.bench.report;

import org.jspecify.annotations.NullMarked;
