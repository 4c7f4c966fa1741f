package io.holdfast.cli;

import io.holdfast.kv.internal.Release;
import picocli.CommandLine;
import picocli.CommandLine.IVersionProvider;

/** Supplies the output of {@code --version}. */
final class VersionText implements IVersionProvider {
  /** Installs the provider on every subcommand, since each accepts {@code --version}. */
  static void install(CommandLine line) {
    for (CommandLine each : line.getSubcommands().values()) {
      each.getCommandSpec().versionProvider(new VersionText());
      install(each);
    }
  }

  @Override
  public String[] getVersion() {
    String built = Release.of(VersionText.class).orElse("(development build)");
    return new String[] {"holdfast " + built};
  }
}
