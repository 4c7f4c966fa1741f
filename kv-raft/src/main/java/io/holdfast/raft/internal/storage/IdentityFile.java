package io.holdfast.raft.internal.storage;

import io.holdfast.raft.internal.storage.DataDirectory.Identity;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;

/** Reads and writes the identity file of a data directory. */
public final class IdentityFile {
  public static final String NAME = "identity";
  public static final String TEMPORARY = NAME + AtomicFile.TEMPORARY;

  private static final long MAGIC = 0x686F6C64_6E6F6465L; // "holdnode"
  private static final int VERSION = 1;

  private final Path path;
  private final AtomicFile file;

  public IdentityFile(Path root, Disk disk) {
    this.path = root.resolve(NAME);
    var scope = StorageScope.standalone().over(disk);
    this.file = new AtomicFile(path, MAGIC, VERSION, scope, new FaultLatch(scope.onFault()));
  }

  /**
   * The file's content.
   *
   * @param stamp the random directory ID, stored in every file to detect files from another
   *     directory
   * @param member whether the directory is fully initialized
   * @param birth the bootstrap state; see {@link DataDirectory#birth()}
   */
  public record Content(Identity identity, long stamp, boolean member, String birth) {
    Content asMember() {
      return new Content(identity, stamp, true, birth);
    }

    Content born(String of) {
      return new Content(identity, stamp, member, of);
    }

    /** Returns a hash of the cluster ID, equal on all nodes. */
    public long clusterStamp() {
      try {
        var digest = MessageDigest.getInstance("SHA-256");
        return ByteBuffer.wrap(digest.digest(identity.clusterId().getBytes(StandardCharsets.UTF_8)))
            .getLong();
      } catch (NoSuchAlgorithmException e) {
        throw new IllegalStateException("SHA-256 is not available", e);
      }
    }
  }

  Content create(Identity identity) {
    var content = new Content(identity, new SecureRandom().nextLong(), false, "");
    write(content);
    return content;
  }

  void write(Content content) {
    var cluster = content.identity.clusterId().getBytes(StandardCharsets.UTF_8);
    var node = content.identity.nodeId().getBytes(StandardCharsets.UTF_8);
    var birth = content.birth.getBytes(StandardCharsets.UTF_8);
    int more = birth.length == 0 ? 0 : Integer.BYTES + birth.length;
    var body = ByteBuffer.allocate(25 + cluster.length + node.length + more);
    body.putLong(content.stamp)
        .put((byte) (content.member ? 1 : 0))
        .putLong(content.identity.incarnation());
    body.putInt(cluster.length).put(cluster).putInt(node.length).put(node);
    if (more > 0) {
      body.putInt(birth.length).put(birth);
    }
    file.write(body.array());
  }

  Identity identity() {
    return inspect().identity;
  }

  /** Reads the file without modifying it. */
  public Content inspect() {
    return decode(file.read());
  }

  /** Checks the file against {@code expected} and returns its approximate size. */
  public int verify(Content expected) {
    var body = file.read();
    int bytes = body.remaining();
    var found = decode(body);
    if (!found.equals(expected)) {
      throw new DamagedFileException(path, 24, "found %s, expected %s".formatted(found, expected));
    }
    return bytes;
  }

  Content read(Identity expected) {
    var content = decode(file.read());
    var found = content.identity;
    if (!found.clusterId().equals(expected.clusterId())
        || !found.nodeId().equals(expected.nodeId())) {
      throw new DirectoryRefusedException(
          "%s belongs to node '%s' of cluster '%s', expected node '%s' of cluster '%s': check the data directory's path"
              .formatted(
                  path.getParent(),
                  found.nodeId(),
                  found.clusterId(),
                  expected.nodeId(),
                  expected.clusterId()));
    }
    settle();
    return content;
  }

  /** Rewrites and syncs the file, which also checks that the directory is writable. */
  private void settle() {
    try {
      file.settle();
    } catch (StorageFaultException e) {
      throw new DirectoryRefusedException(
          "%s cannot be written: %s%s"
              .formatted(
                  path,
                  e.getMessage(),
                  Shortage.caused(e) ? "" : "; check the permissions and the disk"),
          e);
    }
  }

  private Content decode(ByteBuffer body) {
    if (body.remaining() < 25) {
      throw new DamagedFileException(
          path, 24, "the identity is too short (" + body.remaining() + " bytes)");
    }
    long stamp = body.getLong();
    boolean member = body.get() != 0;
    long incarnation = body.getLong();
    var identity = new Identity(string(body), string(body), incarnation);
    return new Content(identity, stamp, member, body.hasRemaining() ? string(body) : "");
  }

  private String string(ByteBuffer body) {
    int length = body.remaining() < Integer.BYTES ? -1 : body.getInt();
    if (length < 1 || length > body.remaining()) {
      throw new DamagedFileException(
          path, 24 + body.position(), "invalid name length of " + length + " bytes");
    }
    var bytes = new byte[length];
    body.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
