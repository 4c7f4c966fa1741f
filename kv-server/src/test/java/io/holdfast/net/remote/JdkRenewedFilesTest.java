package io.holdfast.net.remote;

import io.holdfast.net.tls.JdkTls;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(JdkTls.class)
@Tag("extended")
class JdkRenewedFilesTest extends RenewedFilesTest {}
