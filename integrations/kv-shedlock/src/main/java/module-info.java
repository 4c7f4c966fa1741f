/** A ShedLock provider. */
module io.holdfast.shedlock {
  requires transitive io.holdfast.locks;
  requires transitive net.javacrumbs.shedlock.core;
  requires org.slf4j;

  exports io.holdfast.shedlock;
}
