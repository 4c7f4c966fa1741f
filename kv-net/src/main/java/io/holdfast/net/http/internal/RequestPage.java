package io.holdfast.net.http.internal;

import io.holdfast.net.http.Answer;
import io.holdfast.net.http.Page;
import java.net.InetAddress;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** A page whose response depends on the request. */
@FunctionalInterface
public interface RequestPage extends Page {
  /** Returns the response, under the threading rules of {@link Page#answer}. */
  CompletionStage<Answer> answer(PageRequest request);

  /** Answers an anonymous local request without parameters. */
  @Override
  default CompletionStage<Answer> answer() {
    return answer(new PageRequest(InetAddress.getLoopbackAddress(), "localhost", "", Map.of()));
  }
}
