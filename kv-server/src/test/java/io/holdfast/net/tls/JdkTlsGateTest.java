package io.holdfast.net.tls;

import io.holdfast.net.server.internal.tls.TlsGateTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(JdkTls.class)
@Tag("extended")
class JdkTlsGateTest extends TlsGateTest {}
