package io.holdfast.raft.internal.storage;

import io.holdfast.kv.HoldfastException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Manages the identity, exclusive lock and layout of a node's data directory. Never deletes data.
 * Thread-safe.
 */
public final class DataDirectory implements AutoCloseable {
  private static final String LOG = "log";
  private static final String VOTE = "vote";
  private static final String SNAPSHOTS = "snapshots";
  static final String SERVER = "server";
  static final String MOUNT_POINT = "lost+found"; // present at a mount point
  private static final Set<String> KNOWN =
      Set.of(
          MOUNT_POINT,
          LOG,
          VOTE,
          SNAPSHOTS,
          SERVER,
          IdentityFile.NAME,
          IdentityFile.TEMPORARY,
          PeersFile.NAME,
          PeersFile.TEMPORARY,
          DirectoryLock.NAME,
          DirectoryLock.HOLDER,
          DirectoryRebuild.RECOVERING,
          DirectoryRebuild.PREVIOUS);

  private final Path root;
  private final Disk disk;
  private final DirectoryLock lock;
  private final IdentityFile file;
  private volatile IdentityFile.Content content;
  private boolean closed; // guarded by the monitor

  private DataDirectory(
      Path root, Disk disk, DirectoryLock lock, IdentityFile file, IdentityFile.Content content) {
    this.root = root;
    this.disk = disk;
    this.lock = lock;
    this.file = file;
    this.content = content;
  }

  /**
   * The owner of a directory.
   *
   * @param clusterId the nonempty cluster ID
   * @param nodeId the nonempty logical node ID
   * @param incarnation starts at 0 and is incremented when the node is replaced
   */
  public record Identity(String clusterId, String nodeId, long incarnation) {
    /** Validates the IDs and incarnation. */
    public Identity {
      if (clusterId.isEmpty() || nodeId.isEmpty() || incarnation < 0) {
        throw new IllegalArgumentException(
            ("invalid identity with cluster id '%s', node id '%s' and incarnation %s: ids "
                    + "must not be empty and the incarnation must not be negative")
                .formatted(clusterId, nodeId, incarnation));
      }
    }
  }

  /**
   * Opens or creates a directory and locks it until {@link #close}.
   *
   * @param expected the required identity; an existing directory keeps its incarnation
   * @throws DirectoryRefusedException if it is in use, belongs to another node, has a newer format
   *     or unrelated files, or is not writable
   * @throws DamagedFileException if the identity is corrupt, or missing although data exists
   */
  public static DataDirectory open(Path root, Identity expected) {
    return open(root, expected, Disk.real());
  }

  /** Opens a directory on a custom disk. The lock always uses the real file system. */
  public static DataDirectory open(Path root, Identity expected, Disk disk) {
    try {
      disk.createFolder(root);
    } catch (IOException e) {
      // Only a failed sync names no file.
      String remedy =
          e instanceof FileSystemException
              ? "check the path and its permissions"
              : "use a file system that can sync directories, such as a local disk";
      throw new DirectoryRefusedException(
          "cannot create the data directory %s: %s; %s"
              .formatted(root, PlainReason.of(e), Shortage.remedy(e, remedy)),
          e);
    }
    // Check first, to avoid creating a lock file in an unrelated directory.
    refuseForeign(root, disk);
    var lock = DirectoryLock.take(root);
    try {
      return openLocked(root, expected, disk, lock);
    } catch (RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  /**
   * Reads a directory's identity, if it has one, without opening it.
   *
   * @throws DamagedFileException if the identity is corrupt
   */
  public static Optional<Identity> identityAt(Path root, Disk disk) {
    try {
      return disk.exists(root.resolve(IdentityFile.NAME))
          ? Optional.of(new IdentityFile(root, disk).identity())
          : Optional.empty();
    } catch (IOException e) {
      throw new DirectoryRefusedException(
          "cannot access the data directory %s: %s; %s"
              .formatted(root, PlainReason.of(e), Shortage.remedy(e, "check its permissions")),
          e);
    }
  }

  private static DataDirectory openLocked(
      Path root, Identity expected, Disk disk, DirectoryLock lock) {
    var names = refuseForeign(root, disk);
    var file = new IdentityFile(root, disk);
    if (names.contains(IdentityFile.NAME)) {
      return new DataDirectory(root, disk, lock, file, file.read(expected));
    }
    if (holdsData(names)) {
      throw new DamagedFileException(
          root.resolve(IdentityFile.NAME), 0, "the directory has data but the identity is missing");
    }
    return new DataDirectory(root, disk, lock, file, file.create(expected));
  }

  /** Lists the directory, rejecting it if it contains unrelated files. */
  private static List<String> refuseForeign(Path root, Disk disk) {
    var names = names(root, disk);
    DirectoryRebuild.requireFinished(root, names);
    var foreign = foreign(names);
    if (!foreign.isEmpty()) {
      throw new DirectoryRefusedException(
          "%s contains unrelated files %s: give the node a directory of its own"
              .formatted(root, foreign));
    }
    return names;
  }

  /** Returns the names that Holdfast did not create. */
  public static List<String> foreign(List<String> names) {
    return names.stream().filter(name -> !KNOWN.contains(name)).toList();
  }

  public static boolean holdsData(List<String> names) {
    return names.contains(LOG) || names.contains(VOTE) || names.contains(SNAPSHOTS);
  }

  public static Path logFolder(Path root) {
    return root.resolve(LOG);
  }

  public static Path voteFolder(Path root) {
    return root.resolve(VOTE);
  }

  public static Path snapshotFolder(Path root) {
    return root.resolve(SNAPSHOTS);
  }

  /**
   * Returns the optional subdirectory for the NATS server's files, which the store does not need.
   */
  public static Path serverFolder(Path root) {
    return root.resolve(SERVER);
  }

  private static List<String> names(Path root, Disk disk) {
    try {
      return disk.list(root);
    } catch (IOException e) {
      throw new DirectoryRefusedException(
          "cannot list the data directory %s: %s; %s"
              .formatted(root, PlainReason.of(e), Shortage.remedy(e, "check its permissions")),
          e);
    }
  }

  /** Returns the stored identity. */
  public Identity identity() {
    return content.identity();
  }

  /** Returns whether the directory is fully initialized, so that a missing file means data loss. */
  public boolean member() {
    return content.member();
  }

  /**
   * Durably marks the directory as initialized. Call after creating the log and vote file, before
   * voting.
   */
  public synchronized void markMember() {
    if (!content.member()) {
      var marked = content.asMember();
      file.write(marked);
      content = marked;
    }
  }

  /**
   * Returns the encoded bootstrap state, or an empty string. It is stored with the identity,
   * because a node without it could join another cluster on the same addresses.
   */
  public String birth() {
    return content.birth();
  }

  /** Persists the bootstrap state. The directory must be open. */
  public synchronized void born(String birth) {
    if (closed) {
      throw new IllegalStateException("the data directory " + root + " is closed");
    }
    if (!content.birth().equals(birth)) {
      var noted = content.born(birth);
      file.write(noted);
      content = noted;
    }
  }

  /** Atomically gives a new owner to a directory that has no votes, entries or snapshots. */
  public synchronized void reassign(Identity owner, String birth) {
    var assigned = new IdentityFile.Content(owner, content.stamp(), content.member(), birth);
    file.write(assigned);
    content = assigned;
  }

  /** Returns the context for opening this directory's files. */
  public StorageScope scope(Consumer<? super HoldfastException> onFault) {
    var now = content;
    return new StorageScope(
        now.stamp(),
        now.clusterStamp(),
        now.member() ? Presence.REQUIRED : Presence.MAY_BE_NEW,
        disk,
        onFault);
  }

  /** Returns the root, which contains the {@link PeersFile}. */
  public Path folder() {
    return root;
  }

  /** Returns the random ID assigned when the directory was created. */
  public long stamp() {
    return content.stamp();
  }

  /** The folder of the {@code SegmentedLog}. */
  public Path logFolder() {
    return logFolder(root);
  }

  /** The folder of the {@link VoteFile}. */
  public Path voteFolder() {
    return voteFolder(root);
  }

  /** The folder of the {@link SnapshotFolder}. */
  public Path snapshotFolder() {
    return snapshotFolder(root);
  }

  /** Returns a check that the stored identity matches the one in memory. */
  public FileScrub scrubbing() {
    return FileScrub.atOnce(this::verifyIdentity);
  }

  private synchronized int verifyIdentity() {
    return closed ? 0 : file.verify(content);
  }

  /** Releases the lock. Idempotent. */
  @Override
  public synchronized void close() {
    closed = true;
    lock.close();
  }
}
