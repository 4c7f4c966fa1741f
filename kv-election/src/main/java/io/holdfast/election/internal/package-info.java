/** Elections and candidacies, implemented on mutexes. */
@NullMarked
package io.holdfast.election.internal;

import org.jspecify.annotations.NullMarked;
