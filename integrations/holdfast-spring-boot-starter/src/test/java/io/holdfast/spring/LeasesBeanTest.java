package io.holdfast.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.kv.Bytes;
import io.holdfast.locks.Group;
import io.holdfast.locks.Leases;
import io.holdfast.node.HoldfastNode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.annotation.Bean;

@Timeout(60)
class LeasesBeanTest {
  static class Registration {
    @Bean
    Group.Membership membership(Leases leases) throws InterruptedException {
      return leases.group("shop").join(Bytes.utf8("host-1:8080"));
    }
  }

  @Test
  void shouldRemainAGroupMemberUntilTheApplicationStops() throws Exception {
    try (var node = HoldfastNode.builder().memory().listen(0).start();
        var leases = Leases.on(node.store())) {
      Group shop = leases.group("shop");

      try (var application = Applications.start(Registration.class, Applications.url(node))) {
        assertEquals(List.of(application.getBean(Group.Membership.class).member()), shop.members());
      }

      assertEquals(List.of(), shop.members());
    }
  }
}
