package io.holdfast.raft.internal.store;

import io.holdfast.raft.internal.engine.ConsensusGroup;
import io.holdfast.raft.internal.engine.jraft.EngineGroup;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests disk faults with JRaft running the group. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("extended")
class EngineStoreFaultTest extends DurableStoreFaultTest {
  EngineStoreFaultTest(@TempDir Path folder) {
    super(folder);
  }

  @Override
  ConsensusGroup.Opener opener() {
    return EngineGroup::open;
  }
}
