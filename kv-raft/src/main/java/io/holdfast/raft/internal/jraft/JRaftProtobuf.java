package io.holdfast.raft.internal.jraft;

/** Configures JRaft's protobuf classes, which snapshots use even when JRaft is not running. */
public final class JRaftProtobuf {
  private static final String SILENCE = "com.google.protobuf.use_unsafe_pre22_gencode";

  private JRaftProtobuf() {}

  /**
   * Suppresses protobuf's warning about JRaft's old generated code, which users cannot fix. Call
   * before loading those classes.
   */
  public static void quiet() {
    if (System.getProperty(SILENCE) == null) {
      System.setProperty(SILENCE, "true");
    }
  }
}
