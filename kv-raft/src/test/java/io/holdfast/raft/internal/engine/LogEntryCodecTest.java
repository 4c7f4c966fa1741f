package io.holdfast.raft.internal.engine;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import io.holdfast.kv.DamagedException;
import io.holdfast.raft.internal.storage.LogRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LogEntryCodecTest {
  @Test
  void shouldRoundTripMembers() {
    var entry = new LogEntry(EntryType.ENTRY_TYPE_CONFIGURATION);
    entry.setId(new LogId(7, 3));
    entry.setPeers(List.of(PeerIds.of(new Member(1, 0)), PeerIds.of(new Member(2, 4))));
    entry.setLearners(List.of(PeerIds.of(new Member(3, 0))));
    entry.setOldPeers(List.of(PeerIds.of(new Member(1, 0))));

    LogEntry read = LogEntryCodec.entry(LogEntryCodec.record(entry));

    assertEquals(entry.getId(), read.getId());
    assertEquals(entry.getPeers(), read.getPeers());
    assertEquals(entry.getLearners(), read.getLearners());
    assertEquals(entry.getOldPeers(), read.getOldPeers());
    assertEquals(List.of(), read.getOldLearners());
  }

  /** This format is stored on disk, so a change needs a new version. */
  @Test
  void shouldKeepTheMemberEncodingUnchanged() {
    var entry = new LogEntry(EntryType.ENTRY_TYPE_CONFIGURATION);
    entry.setId(new LogId(1, 1));
    entry.setPeers(List.of(PeerIds.of(new Member(1, 0)), PeerIds.of(new Member(2, 4))));
    entry.setLearners(List.of(PeerIds.of(new Member(3, 0))));

    assertEquals(
        "1;node-1:0,node-2:4;node-3:0;;",
        new String(LogEntryCodec.record(entry).data(), StandardCharsets.US_ASCII));
  }

  @Test
  void shouldRoundTripTheDataOfAnEntryByteForByte() {
    var entry = new LogEntry(EntryType.ENTRY_TYPE_DATA);
    entry.setId(new LogId(9, 2));
    ByteBuffer inner = ByteBuffer.wrap(new byte[] {1, 2, 3, 4}, 1, 2).slice();
    entry.setData(inner);

    LogRecord record = LogEntryCodec.record(entry);

    assertArrayEquals(new byte[] {2, 3}, record.data());
    assertEquals(ByteBuffer.wrap(new byte[] {2, 3}), LogEntryCodec.entry(record).getData());
  }

  @Test
  @Tag("G19")
  void shouldRejectAnEntryOfANewerFormat() {
    var unknownKind = new LogRecord(5, 1, 9, new byte[0]);
    var unknownVersion =
        new LogRecord(
            5, 1, LogEntryCodec.CONFIGURATION, "2;node-1:0;;;".getBytes(StandardCharsets.US_ASCII));

    for (var record : List.of(unknownKind, unknownVersion)) {
      var refusal = assertThrows(DamagedException.class, () -> LogEntryCodec.entry(record));
      assertTrue(
          String.valueOf(refusal.getMessage()).contains("log record 5"), refusal.getMessage());
    }
  }
}
