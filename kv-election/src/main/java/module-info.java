/** Leader election. */
module io.holdfast.election {
  requires transitive io.holdfast.locks;
  requires static micrometer.core;
  requires org.slf4j;

  exports io.holdfast.election;
}
