package io.holdfast.raft.internal.link;

import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.google.protobuf.BytesValue;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The wire numbers of message types. They are part of the protocol, so only append. */
final class MessageTypes {
  static {
    // A joining node exchanges messages before its engine starts.
    JRaftProtobuf.quiet();
  }

  private static final List<Message> IN_ORDER =
      List.of(
          RpcRequests.RequestVoteRequest.getDefaultInstance(),
          RpcRequests.RequestVoteResponse.getDefaultInstance(),
          RpcRequests.AppendEntriesRequest.getDefaultInstance(),
          RpcRequests.AppendEntriesResponse.getDefaultInstance(),
          RpcRequests.InstallSnapshotRequest.getDefaultInstance(),
          RpcRequests.InstallSnapshotResponse.getDefaultInstance(),
          RpcRequests.GetFileRequest.getDefaultInstance(),
          RpcRequests.GetFileResponse.getDefaultInstance(),
          RpcRequests.TimeoutNowRequest.getDefaultInstance(),
          RpcRequests.TimeoutNowResponse.getDefaultInstance(),
          RpcRequests.ReadIndexRequest.getDefaultInstance(),
          RpcRequests.ReadIndexResponse.getDefaultInstance(),
          RpcRequests.ErrorResponse.getDefaultInstance(),
          BytesValue.getDefaultInstance());

  private static final Map<Class<?>, Integer> NUMBERS = numbers();

  private MessageTypes() {}

  private static Map<Class<?>, Integer> numbers() {
    var numbers = new HashMap<Class<?>, Integer>();
    for (int i = 0; i < IN_ORDER.size(); i++) {
      numbers.put(IN_ORDER.get(i).getClass(), i + 1);
    }
    return Map.copyOf(numbers);
  }

  /**
   * Returns the wire number of a message.
   *
   * @throws IllegalArgumentException if its type is not registered
   */
  static int of(Message message) {
    Integer number = NUMBERS.get(message.getClass());
    if (number == null) {
      throw new IllegalArgumentException(
          message.getClass().getSimpleName() + " is not a registered peer message type");
    }
    return number;
  }

  /** Returns the parser for a wire number, or null if unknown. */
  static @Nullable Parser<? extends Message> parser(int number) {
    return number < 1 || number > IN_ORDER.size()
        ? null
        : IN_ORDER.get(number - 1).getParserForType();
  }
}
