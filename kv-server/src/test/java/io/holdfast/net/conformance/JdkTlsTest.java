package io.holdfast.net.conformance;

import io.holdfast.net.tls.JdkTls;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(JdkTls.class)
@Tag("extended")
class JdkTlsTest extends TlsTest {}
