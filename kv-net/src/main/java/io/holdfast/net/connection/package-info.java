/** Client connections, subscriptions, and the routing of messages to subscribers and services. */
@Internal
@NullMarked
package io.holdfast.net.connection;

import io.holdfast.kv.Internal;
import org.jspecify.annotations.NullMarked;
