/** Client connections, subscriptions, and the routing of messages to subscribers and services. */
@NullMarked
package io.holdfast.net.server.internal.connection;

import org.jspecify.annotations.NullMarked;
