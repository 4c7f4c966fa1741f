package io.holdfast.cli.cluster.local;

/** Thrown for a local failure, such as a port in use or a node that exits during startup. */
final class LocalFaultException extends RuntimeException {
  private static final long serialVersionUID = 1;

  LocalFaultException(String message) {
    super(message);
  }

  LocalFaultException(String message, Throwable cause) {
    super(message, cause);
  }
}
