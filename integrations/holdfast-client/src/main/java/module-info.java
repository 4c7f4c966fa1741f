/** The remote store and the recipes. Has no code of its own. */
module io.holdfast.client {
  requires transitive io.holdfast.config;
  requires transitive io.holdfast.election;
  requires transitive io.holdfast.locks;
  requires transitive io.holdfast.net;
  requires transitive io.holdfast.schedule;
}
