/**
 * Client connections, subscriptions, and the routing of messages to subscribers and services.
 *
 * <p>Configured URLs are tried in random order, then the advertised addresses, and the node that
 * has just failed last. A load balancer's address is tried repeatedly, because it may lead to
 * another node. Attempts start 250 ms apart, but wait up to six times as long after a greeting,
 * because logins are costly. An advertised address is forgotten when the server advertises a
 * majority without it.
 *
 * <p>A client moves when its server is silent for the failover timeout, or twice as long during
 * large writes, or is unready when that time ends. A late lease renewal is also sent over another
 * connection, and the client moves only if that is clearly faster. After a login of over 500 ms, it
 * assumes that the servers are busy, and stays for four times as long, up to 8 s. A NATS server
 * cannot report that it is unready, so only a late renewal makes a client leave it.
 */
@NullMarked
package io.holdfast.net.connection;

import org.jspecify.annotations.NullMarked;
