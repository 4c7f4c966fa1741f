/** Reads class files, to find the calls that bypass a bean's proxy. */
@NullMarked
package io.holdfast.spring.internal.bytecode;

import org.jspecify.annotations.NullMarked;
