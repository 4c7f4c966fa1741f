package io.holdfast.raft.internal.link;

import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import java.time.Duration;

/** The transport of a standalone node, which opens no socket. */
public final class NoPeers implements PeerLink {
  @Override
  public boolean isConnected(Endpoint peer) {
    return false;
  }

  @Override
  public void send(Endpoint peer, Message request, InvokeCallback callback, Duration timeout)
      throws RemotingException {
    throw new RemotingException("a standalone node cannot send to " + peer);
  }

  @Override
  public void serve(PeerRequests handler) {}

  @Override
  public void disconnect(Endpoint peer) {}

  @Override
  public void close() {}
}
