package io.holdfast.raft.internal.store;

import io.holdfast.raft.internal.engine.ConsensusGroup;
import io.holdfast.raft.internal.engine.jraft.EngineGroup;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests snapshots with JRaft running the group. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
class EngineStoreSnapshotTest extends DurableStoreSnapshotTest {
  EngineStoreSnapshotTest(@TempDir Path folder) {
    super(folder);
  }

  @Override
  ConsensusGroup.Opener opener() {
    return EngineGroup::open;
  }
}
