package io.holdfast.cli.lock;

import io.holdfast.cli.held.InspectCommand;
import io.holdfast.cli.support.ExitCode;
import io.holdfast.cli.support.Fields;
import io.holdfast.cli.support.Json;
import io.holdfast.cli.support.TerminalText;
import io.holdfast.kv.FencingToken;
import io.holdfast.kv.InvalidArgumentException;
import io.holdfast.kv.NotFoundException;
import io.holdfast.locks.LockStatus;
import io.holdfast.locks.Locks;
import io.holdfast.locks.ReadWriteLock;
import io.holdfast.locks.internal.inspect.LockEntry;
import io.holdfast.locks.internal.inspect.LockState;
import io.holdfast.locks.internal.inspect.LockTable;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Evicts a holder of any kind of lock. */
@Command(
    name = "evict",
    description = {
      "Evict the holder of a lock. The first waiter acquires it.",
      "The old holder is notified only afterwards. Until then, only the fencing token"
          + " protects against its writes."
    })
final class EvictCommand extends InspectCommand {
  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the lock.")
  private String name;

  @Option(
      names = "--holder",
      paramLabel = "TOKEN",
      description = "Evict only the holder with this fencing token. Required if there are several.")
  private @Nullable String token;

  private record Target(LockState lock, LockEntry holder) {}

  EvictCommand() {
    super(Locks.BUCKET);
  }

  @Override
  protected int with(Locks locks) throws InterruptedException {
    Target target = select();
    LockStatus.Holder holder = target.holder().details();
    if (!evict(locks, target)) {
      throw new NotFoundException(
          "that hold of '" + name + "' has just ended: nothing was changed");
    }
    if (json()) {
      var fields = new Fields();
      fields.put("lock", name);
      fields.put("evicted", holder.owner());
      fields.put("token", holder.token().toString());
      out().println(Json.line(fields));
    } else {
      out()
          .println(
              TerminalText.shown(holder.owner())
                  + " no longer holds '"
                  + TerminalText.shown(name)
                  + "'");
    }
    out().flush();
    return ExitCode.DONE;
  }

  private Target select() throws InterruptedException {
    FencingToken wanted = token == null ? null : FencingToken.parse(token);
    var targets = new ArrayList<Target>();
    for (LockState lock : new LockTable(entries(LockTable.filters(name))).locks()) {
      lock.holders().forEach(holder -> targets.add(new Target(lock, holder)));
    }
    if (targets.isEmpty()) {
      throw new NotFoundException(
          "nobody holds lock '%s' in bucket '%s': 'holdfast lock why' searches the others, and --bucket selects one"
              .formatted(name, bucketName()));
    }
    if (wanted != null) {
      return targets.stream()
          .filter(each -> each.holder().details().token().equals(wanted))
          .findFirst()
          .orElseThrow(() ->
              new NotFoundException(
                  "no holder of '%s' has the token %s: nothing was changed"
                      .formatted(name, wanted)));
    }
    // A mutex sorts first, and wins over other kinds of lock with its name.
    if (targets.size() > 1 && targets.get(0).lock().kind() != LockState.Kind.MUTEX) {
      throw new InvalidArgumentException(
          "'%s' has %s holders: choose one with --holder TOKEN; 'holdfast lock ls' shows the tokens"
              .formatted(name, targets.size()));
    }
    return targets.get(0);
  }

  private boolean evict(Locks locks, Target target) throws InterruptedException {
    LockStatus.Holder holder = target.holder().details();
    return switch (target.lock().kind()) {
      case MUTEX -> locks.evict(name, holder);
      case READ_WRITE -> {
        ReadWriteLock lock = locks.readWriteLock(name);
        yield (target.holder().isWriter() ? lock.writeLock() : lock.readLock()).evict(holder);
      }
      // Eviction does not depend on the number of permits.
      case SEMAPHORE -> locks.semaphore(name, 1).evict(holder);
    };
  }
}
