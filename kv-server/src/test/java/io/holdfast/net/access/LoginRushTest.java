package io.holdfast.net.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.net.server.internal.RawClient;
import io.holdfast.net.server.internal.ServerFixture;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Many clients log in together from one address, with the right password. */
@Tag("G35")
@Timeout(60)
@Tag("extended")
class LoginRushTest {
  private static final String HASH = Secret.hashOf("right");
  private static final int CLIENTS = 100;

  @Test
  void shouldAcceptABurstOfLoginsByOneUser() throws IOException {
    assertEquals(Set.of("PONG"), answers(List.of(user("app", HASH)), client -> "app"));
  }

  @Test
  void shouldNeverReportOverloadAsAnAuthorizationError() throws IOException {
    List<User> users = IntStream.range(0, CLIENTS).mapToObj(i -> user("u" + i, HASH)).toList();

    Set<String> answers = answers(users, client -> "u" + client);

    assertTrue(answers.remove("PONG"));
    answers.remove("-ERR 'Server Busy: too many logins, try again'");
    assertEquals(Set.of(), answers);
  }

  private static User user(String name, String hash) {
    return User.withPassword(name, hash, Permissions.ALL);
  }

  private static Set<String> answers(List<User> users, IntFunction<String> name)
      throws IOException {
    try (var served = ServerFixture.start(options -> options.access(AccessRules.ofUsers(users)))) {
      var clients = new ArrayList<RawClient>();
      for (int i = 0; i < CLIENTS; i++) {
        String login = "{\"verbose\":false,\"user\":\"" + name.apply(i) + "\",\"pass\":\"right\"}";
        clients.add(served.raw().send("CONNECT " + login + "\r\nPING\r\n"));
      }
      var answers = new TreeSet<String>();
      for (RawClient client : clients) {
        answers.add(client.line());
      }
      return answers;
    }
  }
}
