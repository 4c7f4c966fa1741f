package io.holdfast.cli;

import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.IVersionProvider;

/** Supplies the output of {@code --version} from the jar's manifest. */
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
    String built =
        Optional.ofNullable(VersionText.class.getPackage().getImplementationVersion())
            .orElse("(development build)");
    return new String[] {"holdfast " + built};
  }
}
