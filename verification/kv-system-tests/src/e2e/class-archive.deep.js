// The class archive, in a writable copy of the installation.
import assert from 'node:assert/strict';
import {existsSync, readFileSync, readdirSync} from 'node:fs';
import {before, beforeEach, test} from 'node:test';
import {home, scratch, start} from './support.js';

const copy = `${scratch}/holdfast`;
const create = `${copy}/libexec/create-class-archive`;
const NO_CACHE = {XDG_CACHE_HOME: '/dev/null'};
const ARCHIVE = /SharedArchiveFile=.*class-archive/;

const shell = script => start('bash', ['-ec', script], {copy, original: home}).exits(0);
// Prints the server's command line, and starts no JVM.
const flags = (env = {}, installation = copy) =>
  start('bash', ['-c', 'exec() { echo "$@"; exit; }; source "$0" server', `${installation}/bin/holdfast`],
    {...NO_CACHE, HOLDFAST_JAVA_OPTS: '-Xmx1g', ...env}).exits(0);

before(async () => {
  await shell('mkdir "$copy"; cp -r "$original"/{bin,lib,libexec} "$copy"; chmod -R u+w "$copy"');
  await start(create, [], {HOLDFAST_DATA: `${scratch}/production`}).exits(0);
  await shell('tar -cf layer.tar -C "$copy" .');
});

// Like an image layer, this changes the inodes and drops fractions of a second.
beforeEach(() => shell('rm -rf "$copy"; mkdir "$copy"; tar -xf layer.tar -C "$copy"'));

test('the training leaves only the archive, even if it is stopped', async () => {
  const again = start(create, []);
  await again.prints(/temporary cluster/);
  await again.stop('SIGTERM');
  assert.deepEqual(readdirSync(copy).sort(), ['bin', 'class-archive', 'lib', 'libexec']);
  assert.ok(!existsSync(`${scratch}/production`));
  assert.match(await flags(), ARCHIVE);
});

test('a server and a client use it in a read-only installation, with another collector and locale', async t => {
  await shell('chmod -R a-w "$copy"');
  t.after(() => shell('chmod -R u+w "$copy"'));
  const run = (...args) => start(`${copy}/bin/holdfast`, args,
    {...NO_CACHE, LANG: 'en_US.UTF-8', HOLDFAST_JAVA_OPTS: `-Xmx1g -XX:+UseParallelGC -Xlog:class+load:file=${args[0]}.log`});
  const source = (command, name) => readFileSync(`${scratch}/${command}.log`, 'utf8').match(`\\.${name} source: (\\S+)`)[1];
  const server = run('server', '--port', '0', '--data', 'data');
  const [, url] = await server.prints(/listening on (\S+)/);
  await run('kv', 'ls', '--url', url, '--timeout', '1m').exits(0);
  await server.stop('SIGTERM');
  assert.equal(source('server', 'ServerCommand'), 'shared');
  assert.equal(source('kv', 'RemoteStore'), 'shared');
});

test('the launcher keeps the variables of its caller, and ignores a translation', async () => {
  const env = {memory: 'a', installed: 'b', libraries: 'c', user_options: 'd'};
  const script = `exec() { printenv ${Object.keys(env).join(' ')}; exit; }; source "$0" lock`;
  assert.equal(await start('bash', ['-c', script, `${copy}/bin/holdfast`], env).exits(0), 'a\nb\nc\nd\n');
  assert.match(await flags({LC_ALL: undefined, LANG: 'C.UTF-8', LANGUAGE: 'de'}), ARCHIVE);
});

for (const [change, script] of Object.entries({
  'a jar is newer': 'touch -d tomorrow "$copy"/lib/jnats-*',
  'a jar differs only in content': 'jar=("$copy"/lib/kv-core-*); touch -r "$jar" time; printf "\\377" | dd of="$jar" bs=1 seek=10 conv=notrunc; touch -r time "$jar"',
  'it is truncated': 'chmod u+w "$copy"/class-archive/*; truncate -s 1M "$copy/class-archive/classes.jsa"',
})) {
  test(`it is ignored if ${change}`, async () => {
    await shell(script);
    assert.doesNotMatch(await flags(), ARCHIVE);
  });
}

test('it is ignored with options that may make the JVM reject it', async () => {
  for (const option of ['-Xmx32g', '-Xms32768m', '-XX:MaxHeapSize=1T', '-XX:MaxRAM=256g', '-XX:+UseZGC', '-XX:-CompactStrings',
    '-XX:-UseCompressedOops', '-Xbootclasspath/a:a.jar', '-javaagent:a.jar', '@options', '-XX:AOTCache=a.aot']) {
    assert.doesNotMatch(await flags({_JAVA_OPTIONS: option}), ARCHIVE, option);
  }
  assert.match(await flags({HOLDFAST_JAVA_OPTS: '-Xmx31g -Da=b -XX:+ExitOnOutOfMemoryError'}), ARCHIVE);
});

test('it is ignored if the share of memory is too large for compressed pointers', async () => {
  await shell('sed -i "s,/proc/meminfo,meminfo,g; s,/sys/fs/cgroup,.,g" "$copy/libexec/launcher.bash"');
  for (const [gib, limit, options, used] of [
    [64, 'max', '', true], [64, 'max', '-XX:MaxRAMPercentage=50.0', false],
    [120, 'max', '', false], [120, 'max', '-Xmx2g', true], [120, 2 ** 30, '', true], [120, 2 ** 36, '', false],
  ]) {
    await shell(`echo MemTotal: ${gib << 20} kB >meminfo; echo ${limit} >memory.max`);
    assert.equal(ARCHIVE.test(await flags({HOLDFAST_JAVA_OPTS: options})), used, `${gib} GiB, limit ${limit} ${options}`);
  }
});

test('it is ignored with another JDK and at another path', async () => {
  await shell('mkdir -p jdk/bin; cp "$JAVA_HOME/bin/java" jdk/bin');
  assert.doesNotMatch(await flags({JAVA_HOME: `${scratch}/jdk`}), ARCHIVE);
  await shell('mv "$copy" moved');
  assert.doesNotMatch(await flags({}, `${scratch}/moved`), ARCHIVE);
});

test('the command names the remedy if it cannot write, or the path has a space', async () => {
  assert.match(await start(`${home}/libexec/create-class-archive`, []).exits(7), /as its owner/);
  await shell('mv "$copy" "a b"');
  assert.match(await start(`${scratch}/a b/libexec/create-class-archive`, []).exits(7), /without spaces/);
});
