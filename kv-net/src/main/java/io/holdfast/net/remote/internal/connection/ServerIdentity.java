package io.holdfast.net.remote.internal.connection;

import io.holdfast.kv.Bytes;
import io.holdfast.net.internal.json.JsonFields;
import io.holdfast.net.internal.json.MalformedJsonException;

/**
 * What a server's greeting says about its cluster. It exposes an address that has been reused, but
 * only TLS exposes a server that lies.
 *
 * @param holdfast whether the server is Holdfast
 * @param name the cluster's name, or empty for a single server
 * @param id identifies a Holdfast cluster, or empty if the server does not send it
 * @param hasPeers whether the server advertises other nodes
 * @param evictsSpares whether the server closes spare connections to make room for others
 */
record ServerIdentity(
    boolean holdfast, String name, String id, boolean hasPeers, boolean evictsSpares) {
  static final ServerIdentity UNKNOWN = new ServerIdentity(false, "", "", false, false);

  /** Reads an {@code INFO} line. */
  static ServerIdentity of(String greeting) {
    try {
      var info = JsonFields.parse(Bytes.utf8(greeting.substring(greeting.indexOf(' ') + 1)));
      return new ServerIdentity(
          info.has("holdfast"),
          info.textOrEmpty("cluster"),
          info.objectOrEmpty("holdfast").textOrEmpty("cluster_id"),
          info.has("connect_urls"),
          info.objectOrEmpty("holdfast").flag("spares"));
    } catch (MalformedJsonException notNats) {
      return UNKNOWN;
    }
  }

  /** Returns whether {@code other} says that it is a node of this very cluster. */
  boolean hasSameId(ServerIdentity other) {
    return !id.isEmpty() && id.equals(other.id);
  }

  /** Returns whether {@code other} can be a node of this server's cluster. */
  boolean admits(ServerIdentity other) {
    if (holdfast != other.holdfast) {
      return false;
    }
    if (!id.isEmpty() && !other.id.isEmpty()) {
      return id.equals(other.id);
    }
    // A single server may have become a cluster.
    return (holdfast && name.isEmpty()) || name.equals(other.name);
  }
}
