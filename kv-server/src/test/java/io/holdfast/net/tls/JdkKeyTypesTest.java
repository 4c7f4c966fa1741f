package io.holdfast.net.tls;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(JdkTls.class)
@Tag("extended")
class JdkKeyTypesTest extends KeyTypesTest {
  @Override
  String implementation() {
    return "the JDK";
  }
}
