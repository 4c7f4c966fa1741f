/** The test groups that make up {@link io.holdfast.testkit.KeyValueStoreContract}. */
@NullMarked
package io.holdfast.testkit.contract;

import org.jspecify.annotations.NullMarked;
