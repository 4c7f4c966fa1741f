/** An order service that runs as several Spring Boot instances. */
@NullMarked
package io.holdfast.samples.orders;

import org.jspecify.annotations.NullMarked;
