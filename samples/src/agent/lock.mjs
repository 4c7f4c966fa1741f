// Holds a lock through the agent, on Node 18 or later. withLock throws if the lock was lost.
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";

async function post(path, timeoutMs) {
  const start = performance.now();
  const response = await fetch(`http://127.0.0.1:4280/v1/${path}`, { method: "POST", signal: AbortSignal.timeout(Math.ceil(timeoutMs)) });
  const fields = await response.json();
  return { ...fields, status: response.status, deadline: start + (fields.deadline_ms ?? 0) };
}

export async function withLock(name, work) {
  const id = randomUUID();
  const stop = new AbortController();
  let deadline, timer, grant, result, kept;
  const left = () => Math.max(0, deadline - performance.now());
  const extend = (reply) => {
    deadline = reply.deadline;
    clearTimeout(timer);
    if (left() > 0) timer = setTimeout(() => stop.abort(), left()).unref();
    else stop.abort();
  };
  const renew = async () => {
    while (!stop.signal.aborted) {
      try {
        await sleep(left() / 3, null, { signal: stop.signal });
        const reply = await post(`renew/${id}`, left() / 2);
        if (reply.status === 200 || reply.status === 410) extend(reply);
      } catch {} // Try again until the deadline.
    }
  };
  try {
    grant = await post(`acquire/locks/${encodeURIComponent(name)}?id=${id}&wait=30s`, 40_000);
    if (grant.status !== 200) throw new Error(grant.error);
    extend(grant);
    renew();
    result = await work(stop.signal, grant.token);
    kept = !stop.signal.aborted && left() > 0;
  } finally {
    stop.abort();
    const answer = await post(`release/${id}?receipt=${grant?.receipt ?? ""}`, 5_000).catch(() => ({}));
    kept &&= answer.released !== false;
  }
  if (!kept) throw new Error(`the lock ${name} was lost during the work`);
  return result;
}
