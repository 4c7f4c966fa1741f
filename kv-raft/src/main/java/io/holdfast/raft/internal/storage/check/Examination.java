package io.holdfast.raft.internal.storage.check;

import io.holdfast.raft.internal.storage.AtomicFile;
import io.holdfast.raft.internal.storage.DamagedFileException;
import io.holdfast.raft.internal.storage.DataDirectory;
import io.holdfast.raft.internal.storage.DirectoryLock;
import io.holdfast.raft.internal.storage.DirectoryRebuild;
import io.holdfast.raft.internal.storage.DirectoryRefusedException;
import io.holdfast.raft.internal.storage.DirectoryReport;
import io.holdfast.raft.internal.storage.DirectoryReport.LogRange;
import io.holdfast.raft.internal.storage.DirectoryReport.SnapshotReport;
import io.holdfast.raft.internal.storage.Disk;
import io.holdfast.raft.internal.storage.Finding;
import io.holdfast.raft.internal.storage.HistoryFile;
import io.holdfast.raft.internal.storage.IdentityFile;
import io.holdfast.raft.internal.storage.NodeListFile;
import io.holdfast.raft.internal.storage.PeersFile;
import io.holdfast.raft.internal.storage.PlainReason;
import io.holdfast.raft.internal.storage.Presence;
import io.holdfast.raft.internal.storage.ReadOnlyDisk;
import io.holdfast.raft.internal.storage.SnapshotFile;
import io.holdfast.raft.internal.storage.SnapshotFolder;
import io.holdfast.raft.internal.storage.SnapshotFormat;
import io.holdfast.raft.internal.storage.StorageScope;
import io.holdfast.raft.internal.storage.VoteFile;
import io.holdfast.raft.internal.storage.VoteFile.Vote;
import io.holdfast.raft.internal.storage.log.LogVerifier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Verifies an entire data directory without modifying it. Unlike startup, it reports all problems
 * rather than the first (guarantees G11 to G13). Not thread-safe.
 */
public final class Examination {
  /** Begins the finding for a damaged file without which a node can start. */
  public static final String IGNORED = "a start ignores what it cannot read here";

  private static final String IF_REFUSED =
      "if the node is refused or cannot rejoin its cluster, move its data directory aside and replace"
          + " the node with 'holdfast cluster heal'";

  private final Path root;
  private final Disk disk = new ReadOnlyDisk();
  private final List<Finding> findings = new ArrayList<>();
  private final List<SnapshotReport> snapshots = new ArrayList<>();

  private Examination(Path root) {
    this.root = root;
  }

  /**
   * Inspects a stopped node's directory, preventing servers from opening it meanwhile.
   *
   * @throws DirectoryRefusedException if it is in use or unreadable, or its restore or recovery is
   *     unfinished
   */
  public static DirectoryReport of(Path root) {
    try {
      var lock = DirectoryLock.share(root);
      try {
        return new Examination(root).report();
      } finally {
        lock.close();
      }
    } catch (IOException e) {
      throw new DirectoryRefusedException(
          "cannot read the data directory %s: %s; check the path and its permissions"
              .formatted(root, PlainReason.of(e)),
          e);
    }
  }

  /** Reports unrelated files, as a single finding if there is nothing else. */
  private void refuse(List<String> foreign, int all) {
    if (foreign.size() > 1 && foreign.size() == all) {
      findings.add(
          Finding.refused(
              root,
              ("contains no Holdfast data, only %s other files and folders, such as %s: "
                          + "specify the")
                      .formatted(foreign.size(), foreign.get(0))
                  + " directory of a node, or an empty one"));
      return;
    }
    for (var name : foreign) {
      findings.add(
          Finding.refused(
              root.resolve(name), "not a Holdfast file: give the node a directory of its own"));
    }
  }

  private DirectoryReport report() throws IOException {
    var names = disk.list(root);
    DirectoryRebuild.requireFinished(root, names);
    refuse(DataDirectory.foreign(names), names.size());
    var identity = identity(names);
    boolean member = identity != null && identity.member();
    var scope =
        new StorageScope(
            identity == null ? 0 : identity.stamp(),
            identity == null ? 0 : identity.clusterStamp(),
            member ? Presence.REQUIRED : Presence.MAY_BE_NEW,
            disk,
            fault -> {});
    // Checksums include the directory ID, so they cannot be verified without the identity.
    var vote = identity == null ? null : vote(scope);
    var log = new LogVerifier(DataDirectory.logFolder(root), scope, findings);
    var range = identity == null ? null : log.run();
    if (identity != null) {
      snapshots(scope);
      compare(vote, range);
      auxiliaryFiles(scope);
    }
    return new DirectoryReport(
        root,
        Optional.ofNullable(identity).map(IdentityFile.Content::identity),
        member,
        Optional.ofNullable(vote),
        Optional.ofNullable(range),
        List.copyOf(log.segments()),
        List.copyOf(snapshots),
        List.copyOf(findings));
  }

  private IdentityFile.@Nullable Content identity(List<String> names) {
    if (names.contains(IdentityFile.TEMPORARY)) {
      findings.add(temporaryFile(root.resolve(IdentityFile.TEMPORARY)));
    }
    if (!names.contains(IdentityFile.NAME)) {
      if (DataDirectory.holdsData(names)) {
        findings.add(
            Finding.damage(
                root.resolve(IdentityFile.NAME),
                0,
                "the identity is missing, so the data cannot be verified"));
      }
      return null;
    }
    return verified(() -> new IdentityFile(root, disk).inspect(), root.resolve(IdentityFile.NAME));
  }

  private @Nullable Vote vote(StorageScope scope) throws IOException {
    var folder = DataDirectory.voteFolder(root);
    reportTemporaryFiles(folder);
    return verified(() -> VoteFile.inspect(folder, scope), folder);
  }

  private void auxiliaryFiles(StorageScope scope) {
    var folder = DataDirectory.voteFolder(root);
    auxiliary(new PeersFile(root, scope).file(), IF_REFUSED);
    auxiliary(new HistoryFile(folder, scope).file(), "the node rebuilds it");
    auxiliary(
        new NodeListFile(folder, scope).file(),
        "if the node is refused, configure the current addresses of its peers");
  }

  /** Whether a start needs such a file depends on the configured nodes, which are unknown here. */
  private void auxiliary(AtomicFile file, String remedy) {
    try {
      if (file.exists()) {
        file.read();
      }
    } catch (DamagedFileException e) {
      findings.add(
          Finding.harmless(
              e.file(), e.offset(), "%s (%s); %s".formatted(IGNORED, e.found(), remedy)));
    } catch (DirectoryRefusedException e) {
      findings.add(Finding.refused(file.path(), String.valueOf(e.getMessage())));
    }
  }

  private void snapshots(StorageScope scope) throws IOException {
    var folder = DataDirectory.snapshotFolder(root);
    reportTemporaryFiles(folder);
    var names =
        disk.exists(folder)
            ? disk.list(folder).stream().filter(SnapshotFormat::isSnapshot).toList()
            : List.<String>of();
    for (int i = 0; i < names.size(); i++) {
      var path = folder.resolve(names.get(i));
      if (i < names.size() - 1) {
        findings.add(Finding.harmless(path, 0, "obsolete snapshot; the next start deletes it"));
      } else {
        verified(() -> snapshots.add(snapshot(path, scope)), path);
      }
    }
  }

  private static SnapshotReport snapshot(Path path, StorageScope scope) {
    try {
      var opened = SnapshotFile.openNamed(path, scope);
      opened.retire();
      var meta = opened.meta();
      return new SnapshotReport(
          path,
          SnapshotFormat.VERSION,
          opened.fileBytes(),
          meta.lastIncludedIndex(),
          meta.lastIncludedTerm());
    } catch (IOException e) {
      throw new DamagedFileException(path, 0, "cannot be read: " + e, e);
    }
  }

  /** Cross-checks the valid vote, log and snapshot files. */
  private void compare(@Nullable Vote vote, @Nullable LogRange log) {
    long covered = snapshots.stream().mapToLong(SnapshotReport::lastRecord).max().orElse(0);
    boolean verified =
        findings.stream().noneMatch(each -> each.severity() != Finding.Severity.HARMLESS);
    if (log != null && verified) {
      verified(
          () -> {
            SnapshotFolder.requireCovers(DataDirectory.snapshotFolder(root), covered, log.first());
            return true;
          },
          root);
    }
    if (vote != null) {
      long term = snapshots.stream().mapToLong(SnapshotReport::term).max().orElse(0);
      verified(
          () -> {
            VoteFile.requireReaches(
                DataDirectory.voteFolder(root),
                vote,
                Math.max(term, log == null ? 0 : log.lastTerm()));
            return true;
          },
          root);
    }
  }

  private void reportTemporaryFiles(Path folder) throws IOException {
    if (disk.exists(folder)) {
      for (var name : disk.list(folder)) {
        if (name.endsWith(AtomicFile.TEMPORARY)) {
          findings.add(temporaryFile(folder.resolve(name)));
        }
      }
    }
  }

  private static Finding temporaryFile(Path file) {
    return Finding.harmless(file, 0, "temporary file left by a crash; it is ignored");
  }

  private interface Check<T> {
    T run();
  }

  /** Runs a check, or records its failure as a finding and returns null. */
  private <T> @Nullable T verified(Check<T> check, Path file) {
    try {
      return check.run();
    } catch (DamagedFileException e) {
      findings.add(Finding.damage(e));
    } catch (DirectoryRefusedException e) {
      findings.add(Finding.refused(file, String.valueOf(e.getMessage())));
    }
    return null;
  }
}
