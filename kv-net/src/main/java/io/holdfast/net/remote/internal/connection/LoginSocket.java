package io.holdfast.net.remote.internal.connection;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.function.BooleanSupplier;

/**
 * The socket beneath TLS, with the methods that TLS calls. Until the server has accepted the
 * handshake, only a read reports a broken connection. A server that rejects a certificate closes at
 * once, and a failed write would hide its alert.
 */
@SuppressWarnings("UnsynchronizedOverridesSynchronized") // the delegate synchronizes
final class LoginSocket extends Socket {
  private final Socket plain;
  private final BooleanSupplier accepted;
  private final Runnable beforeWrite;

  LoginSocket(Socket plain, BooleanSupplier accepted, Runnable beforeWrite) {
    this.plain = plain;
    this.accepted = accepted;
    this.beforeWrite = beforeWrite;
  }

  @Override
  public OutputStream getOutputStream() throws IOException {
    return new FilterOutputStream(plain.getOutputStream()) {
      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        beforeWrite.run();
        try {
          out.write(bytes, offset, length);
        } catch (SocketException e) {
          if (accepted.getAsBoolean()) {
            throw e;
          }
        }
      }
    };
  }

  @Override
  public InputStream getInputStream() throws IOException {
    return plain.getInputStream();
  }

  @Override
  public InetAddress getInetAddress() {
    return plain.getInetAddress();
  }

  @Override
  public int getPort() {
    return plain.getPort();
  }

  @Override
  public int getSoLinger() throws SocketException {
    return plain.getSoLinger();
  }

  @Override
  public void setSoLinger(boolean on, int seconds) throws SocketException {
    plain.setSoLinger(on, seconds);
  }

  @Override
  public int getSoTimeout() throws SocketException {
    return plain.getSoTimeout();
  }

  @Override
  public void setSoTimeout(int millis) throws SocketException {
    plain.setSoTimeout(millis);
  }

  @Override
  public boolean isConnected() {
    return plain.isConnected();
  }

  @Override
  public boolean isInputShutdown() {
    return plain.isInputShutdown();
  }

  @Override
  public boolean isOutputShutdown() {
    return plain.isOutputShutdown();
  }

  @Override
  public void shutdownInput() throws IOException {
    plain.shutdownInput();
  }

  @Override
  public void shutdownOutput() throws IOException {
    plain.shutdownOutput();
  }

  @Override
  public void close() throws IOException {
    plain.close();
  }
}
