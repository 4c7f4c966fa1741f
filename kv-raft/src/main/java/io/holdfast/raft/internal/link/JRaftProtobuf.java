package io.holdfast.raft.internal.link;

import com.alipay.sofa.jraft.entity.RaftOutter;
import io.holdfast.kv.InvalidArgumentException;
import java.io.IOException;

/** Configures JRaft's protobuf classes, which snapshots use even when JRaft is not running. */
public final class JRaftProtobuf {
  private static final String SILENCE = "com.google.protobuf.use_unsafe_pre22_gencode";

  private JRaftProtobuf() {}

  /**
   * Suppresses protobuf's warning about JRaft's old generated code, which users cannot fix. Call
   * before loading those classes.
   */
  public static void quiet() {
    // Every way into JRaft passes here first.
    JRaftBuffers.disablePool();
    if (System.getProperty(SILENCE) == null) {
      System.setProperty(SILENCE, "true");
    }
  }

  /**
   * Parses one message, because an unsuitable protobuf runtime otherwise fails only in the
   * background: at the first peer request or snapshot.
   *
   * @throws InvalidArgumentException if the runtime does not work with JRaft's generated code
   */
  public static void requireCompatible() {
    quiet();
    try {
      Probe.parse();
    } catch (LinkageError | IOException | RuntimeException e) {
      throw new InvalidArgumentException(
          "cannot open the store: the protobuf-java on the class path does not work with JRaft, as versions 4.26 to 4.32 do not; "
              + "set com.google.protobuf:protobuf-java to 3.25.x, or to 4.33 or later, in your dependency management",
          e);
    }
  }

  /** A class of its own, so that a failure to link it can be caught. */
  private static final class Probe {
    /** A last included index and term of 1. */
    private static final byte[] MESSAGE = {8, 1, 16, 1};

    static void parse() throws IOException {
      var _ = RaftOutter.SnapshotMeta.parseFrom(MESSAGE);
    }
  }
}
