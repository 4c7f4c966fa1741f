package io.holdfast.raft.internal.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Gives a data directory new contents, which are first built in a subdirectory. The directory
 * itself is never renamed, since it may be a mount point. After a crash, a server finds the old
 * contents or the new ones, or refuses to start. Not thread-safe.
 */
public final class DirectoryRebuild implements Closeable {
  /** The unfinished contents of a directory that was empty. Prevents a start. */
  static final String RESTORING = "restoring";

  /** Unfinished contents beside the intact old ones. */
  static final String RECOVERING = "recovering";

  /** Finished contents that are being moved into place. Prevents a start. */
  static final String INSTALLING = "installing";

  /** The subdirectory that receives the old contents. */
  public static final String PREVIOUS = "before-recovery";

  private static final Set<String> IGNORED =
      Set.of(DataDirectory.MOUNT_POINT, DirectoryLock.NAME, DirectoryLock.HOLDER, RESTORING);

  private final Path root;
  private final Path staging;
  private final Disk disk;
  private final DirectoryLock lock;

  private DirectoryRebuild(Path root, String staging, Disk disk) {
    this.root = root;
    this.staging = root.resolve(staging);
    this.disk = disk;
    this.lock = DirectoryLock.take(root);
  }

  /** Checks that a directory is missing, empty or left over from an unfinished restore. */
  public static void requireEmpty(Path root, Disk disk) throws IOException {
    if (disk.exists(root) && !IGNORED.containsAll(disk.list(root))) {
      throw new DirectoryRefusedException(
          "cannot restore into " + root + ": it is not empty; use a new or empty directory");
    }
  }

  /** Checks that a directory with these entries has no unfinished restore or recovery. */
  public static void requireFinished(Path root, List<String> names) {
    if (names.contains(INSTALLING)) {
      throw new DirectoryRefusedException(
          "the restore or recovery of %s was interrupted: run 'holdfast recover' to finish it"
              .formatted(root));
    }
    if (names.contains(RESTORING)) {
      throw new DirectoryRefusedException(
          "the restore into %s did not finish: run 'holdfast restore' again".formatted(root));
    }
  }

  /** Creates and locks a directory for a restore. */
  public static DirectoryRebuild ofEmpty(Path root, Disk disk) throws IOException {
    requireEmpty(root, disk);
    disk.createFolder(root.resolve(RESTORING));
    return new DirectoryRebuild(root, RESTORING, disk);
  }

  /** Locks a stopped node's directory for a recovery. */
  public static DirectoryRebuild ofExisting(Path root, Disk disk) throws IOException {
    if (!disk.exists(root.resolve(INSTALLING))) {
      if (!disk.exists(root.resolve(IdentityFile.NAME))) {
        throw new DirectoryRefusedException(
            "cannot recover " + root + ": it is not a data directory; check the path");
      }
      if (disk.exists(root.resolve(PREVIOUS))) {
        throw new DirectoryRefusedException(
            "%s has already been recovered: to recover it again, first move %s away"
                .formatted(root, root.resolve(PREVIOUS)));
      }
    }
    return new DirectoryRebuild(root, RECOVERING, disk);
  }

  /** Finishes an interrupted {@link #install}, and returns whether there was one. */
  public boolean resume() throws IOException {
    boolean interrupted = disk.exists(root.resolve(INSTALLING));
    if (interrupted) {
      moveIntoPlace();
    }
    return interrupted;
  }

  /** Returns an empty directory for temporary files and {@link #contents}. */
  public Path begin() throws IOException {
    disk.createFolder(staging);
    clear(staging);
    return staging;
  }

  /** Returns where the new data directory is to be built. */
  public Path contents() {
    return staging.resolve("data");
  }

  /** Replaces the directory's contents with the finished {@link #contents}. */
  public void install() throws IOException {
    move(contents(), root.resolve(INSTALLING));
    moveIntoPlace();
  }

  /** Idempotent, so that it can be resumed after any step. */
  private void moveIntoPlace() throws IOException {
    Path finished = root.resolve(INSTALLING);
    setAside(PeersFile.NAME);
    setAside(DataDirectory.SERVER);
    for (String name : disk.list(finished)) {
      if (!IGNORED.contains(name)) {
        setAside(name);
        move(finished.resolve(name), root.resolve(name));
      }
    }
    for (String name : List.of(RESTORING, RECOVERING, INSTALLING)) {
      delete(root.resolve(name));
    }
    disk.syncFolder(root);
  }

  private void setAside(String name) throws IOException {
    if (disk.exists(root.resolve(name))) {
      disk.createFolder(root.resolve(PREVIOUS));
      move(root.resolve(name), root.resolve(PREVIOUS).resolve(name));
    }
  }

  private void move(Path from, Path to) throws IOException {
    disk.rename(from, to);
    disk.syncFolder(Objects.requireNonNull(to.getParent()));
    disk.syncFolder(Objects.requireNonNull(from.getParent()));
  }

  private void delete(Path path) throws IOException {
    clear(path);
    disk.delete(path);
  }

  private void clear(Path folder) throws IOException {
    if (Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
      for (String name : disk.list(folder)) {
        delete(folder.resolve(name));
      }
    }
  }

  /**
   * Deletes unfinished files. A failed restore leaves its marker, so that no empty store starts.
   */
  @Override
  public void close() throws IOException {
    try (lock) {
      clear(staging);
      delete(root.resolve(RECOVERING));
    }
  }
}
