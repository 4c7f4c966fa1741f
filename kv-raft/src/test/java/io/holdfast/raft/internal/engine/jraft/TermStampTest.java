package io.holdfast.raft.internal.engine.jraft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("G1")
class TermStampTest {
  private final ReadIndexResponse.Builder reply =
      ReadIndexResponse.newBuilder().setSuccess(true).setIndex(9);

  @Test
  void shouldCarryTheTermOverTheWire() throws IOException {
    byte[] sent = reply.setUnknownFields(TermStamp.of(7)).build().toByteArray();

    assertEquals(7, TermStamp.in(ReadIndexResponse.parseFrom(sent)));
  }

  @Test
  void shouldFindNoTermInTheMessageOfAnOlderRelease() {
    assertEquals(TermStamp.NONE, TermStamp.in(reply.build()));
  }
}
