// Uses the lock of samples/src/agent. With a counter's address it increments that; without, it holds on.
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { withLock } from "./lock.mjs";

const counter = process.argv[2];

async function call(path, signal) {
  const response = await fetch(`http://${counter}${path}`, { method: "POST", signal });
  if (!response.ok) throw new Error(`the counter replied with ${response.status}`);
  return Number(await response.text());
}

async function increment(signal, token) {
  const value = await call(`/read/node/${token}`, signal);
  await call(`/write/node/${token}/${value + 1}`, signal);
}

if (counter) {
  for (const end = performance.now() + 300_000; performance.now() < end; await sleep(50)) {
    await withLock("counter", increment).catch((error) => console.error(error.message));
  }
} else {
  await withLock("node", async (signal) => {
    console.log("held");
    await once(signal, "abort");
    console.log("stopped");
  });
}
