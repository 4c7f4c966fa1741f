/** The {@code backup}, {@code restore}, {@code recover} and {@code quota} commands. */
@NullMarked
package io.holdfast.cli.admin;

import org.jspecify.annotations.NullMarked;
