package io.holdfast.net.tls;

import io.netty.handler.ssl.OpenSsl;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Makes the servers of a test class use the JDK's TLS instead of BoringSSL. */
public final class JdkTls implements BeforeAllCallback, AfterAllCallback {
  private static final String PROPERTY = "io.netty.handler.ssl.noOpenSsl";

  @Override
  public void beforeAll(ExtensionContext context) {
    // Otherwise Netty would see the property, and keep BoringSSL from all later tests.
    var _ = OpenSsl.isAvailable();
    System.setProperty(PROPERTY, "true");
  }

  @Override
  public void afterAll(ExtensionContext context) {
    System.clearProperty(PROPERTY);
  }
}
