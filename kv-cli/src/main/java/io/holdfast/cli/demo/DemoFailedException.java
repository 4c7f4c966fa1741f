package io.holdfast.cli.demo;

/** Thrown when the demo cannot finish. */
final class DemoFailedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  DemoFailedException(String message) {
    super(message);
  }
}
