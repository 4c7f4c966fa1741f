package io.holdfast.node.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.holdfast.kv.internal.cluster.RestartReport;
import io.holdfast.raft.PeerTls;
import io.holdfast.raft.internal.link.LinkTls;
import io.holdfast.simulation.support.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@Tag("extended")
class RestartCheckTest {
  @TempDir Path folder;

  private PeerTls files(String name) throws IOException {
    var authority =
        TestAuthority.in(Files.createDirectory(folder.resolve(name)))
            .issue("n1", "CN=n1", "DNS:n1");
    return new PeerTls(
        authority.certificate(), authority.certificateOf("n1"), authority.keyOf("n1"));
  }

  private static RestartReport report(RestartCheck check) {
    return Stream.generate(() -> check.report().toCompletableFuture().join())
        .limit(20)
        .filter(report -> !report.refusal().equals(RestartReport.UNFINISHED))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void shouldReportTheLoadedCertificatesWhateverIsOnDisk() throws IOException {
    PeerTls old = files("old");
    PeerTls next = files("next");
    var loaded = LinkTls.load(old.authorities(), old.certificate(), old.key());
    var check = new RestartCheck("n1", null, old, loaded);
    var first = report(check).now();

    Files.move(folder.resolve("old"), folder.resolve("gone"));
    check.include(() -> Optional.of(next));
    assertEquals(first, report(check).now());
    assertFalse(report(check).next().connectsTo(first));

    PeerTls renewed = files("old");
    assertEquals(first, report(check).now());
    loaded.install(loaded.prepare());
    assertEquals(PeerTrust.read(renewed), report(check).now());
  }
}
