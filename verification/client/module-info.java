module example {
  requires io.holdfast.client;
}
