// Runs the unpacked, read-only distribution that .ci/distribution names in HOLDFAST_HOME.
import assert from 'node:assert/strict';
import {execFileSync, spawn} from 'node:child_process';
import {once} from 'node:events';
import {chmodSync, mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {after} from 'node:test';
import {setTimeout as sleep} from 'node:timers/promises';
import {chromium} from 'playwright-core';

const TIMEOUT_MILLIS = 120000;
// Root could write to the installation despite its permissions.
const UNPRIVILEGED = process.getuid() === 0 ? {uid: 65534, gid: 65534} : {};

export const home = process.env.HOLDFAST_HOME;
export const scratch = mkdtempSync(`${tmpdir()}/holdfast-e2e-`);
chmodSync(scratch, 0o777);
const children = [];
let browser;

after(async () => {
  await browser?.close();
  await Promise.all(children.map(child => child.stop('SIGTERM')));
  rmSync(scratch, {recursive: true, force: true, maxRetries: 5});
});

/** Starts a program. Its standard output and error accumulate in `output`. */
export function start(program, args, env = {}) {
  const child = spawn(program, args, {
    ...UNPRIVILEGED,
    cwd: scratch,
    env: {...process.env, HOLDFAST_JAVA_OPTS: '-XX:TieredStopAtLevel=1', ...env},
  });
  children.push(child);
  child.output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', data => child.output += data);
  child.status = once(child, 'close').then(([code]) => code);
  child.stop = signal => {
    child.kill(signal);
    return child.status;
  };
  child.prints = pattern => until(() => `${pattern} in:\n${child.output}`, () => child.output.match(pattern));
  child.exits = async expected => {
    const code = await child.status;
    if (code !== expected) throw new Error(`${args.join(' ')} exited with ${code}:\n${child.output}`);
    return child.output;
  };
  return child;
}

export const holdfast = (args, env) => start(`${home}/bin/holdfast`, args, env);

/** Polls until `check` returns a truthy value. */
export async function until(describe, check) {
  let cause;
  for (const deadline = Date.now() + TIMEOUT_MILLIS; Date.now() < deadline; await sleep(200)) {
    try {
      const result = await check();
      if (result) return result;
    } catch (error) {
      cause = error;
    }
  }
  throw new Error(`timed out waiting for ${describe()}`, {cause});
}

/** Opens a page. Script errors, policy violations and foreign requests accumulate in `problems`. */
export async function open(url) {
  browser ??= await chromium.launch({
    executablePath: process.env.CHROMIUM ?? execFileSync('sh', ['-c', 'command -v chromium']).toString().trim(),
    args: ['--disable-gpu', '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.*'],
  });
  const page = await browser.newPage({viewport: {width: 1180, height: 660}});
  page.setDefaultTimeout(TIMEOUT_MILLIS);
  page.problems = [];
  page.on('pageerror', error => page.problems.push(error.message));
  page.on('console', message => /Content Security/.test(message.text()) && page.problems.push(message.text()));
  page.on('request', request => request.url().startsWith(new URL(url).origin) || page.problems.push(request.url()));
  page.shows = text => page.locator('#content').getByText(text).first().waitFor();
  page.follow = name => page.getByRole('link', {name, exact: true}).first().click();
  await page.goto(url);
  return page;
}

/** Checks that a page fits a phone, a tablet and a desktop. Set SCREENSHOTS to a directory to save each view. */
export async function checkLayout(page, name) {
  for (const [colorScheme, width] of [['light', 320], ['light', 768], ['dark', 1180], ['light', 1180]]) {
    await page.emulateMedia({colorScheme});
    await page.setViewportSize({width, height: 660});
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width, `${name} overflows`);
    if (process.env.SCREENSHOTS) await page.screenshot({path: `${process.env.SCREENSHOTS}/${name}-${colorScheme}-${width}.png`});
  }
}
