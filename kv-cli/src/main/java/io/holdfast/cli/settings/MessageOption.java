package io.holdfast.cli.settings;

import io.holdfast.kv.internal.MessageHeader;
import picocli.CommandLine.Option;

/** The option that gives the reason for a change of settings. */
final class MessageOption {
  @Option(
      names = {"-m", "--message"},
      paramLabel = "TEXT",
      description = "Reason for the change, shown in the history and the audit log.")
  private String message = "";

  /** Returns the message, which is empty if none was given, or fails if it is too long. */
  String text() {
    return MessageHeader.check(message);
  }
}
