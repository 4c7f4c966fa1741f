// The callback must stop when its AbortSignal is aborted.
import { withLock } from "./lock.mjs";

await withLock("deploy", async (signal, token) => {
  signal.throwIfAborted(); // Check before each step, or pass the signal on.
  console.log("deploying with token", token);
});
