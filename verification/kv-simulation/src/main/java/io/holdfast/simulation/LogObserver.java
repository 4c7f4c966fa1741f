package io.holdfast.simulation;

import io.holdfast.kv.internal.engine.command.Command;
import io.holdfast.kv.internal.engine.command.EntryHeader;
import io.holdfast.kv.internal.engine.command.Outcome;
import io.holdfast.kv.internal.engine.table.StoreView;

/**
 * Receives each applied log entry on the simulation thread, before any client sees it. Must not
 * change the simulation.
 */
@FunctionalInterface
public interface LogObserver {
  /**
   * Called after an entry is applied.
   *
   * @param header the entry's index, term and timestamps
   * @param command its only command
   * @param outcome the command's result
   * @param after the resulting state
   */
  void applied(EntryHeader header, Command command, Outcome outcome, StoreView after);
}
