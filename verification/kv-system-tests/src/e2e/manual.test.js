// The links of the manual, as shipped in the archive.
import assert from 'node:assert/strict';
import {existsSync, readFileSync, readdirSync} from 'node:fs';
import {dirname, resolve} from 'node:path';
import {test} from 'node:test';

const home = process.env.HOLDFAST_HOME;
const prose = page => readFileSync(page, 'utf8').replace(/^ *```.*?^ *```/gms, '');
const anchors = page => [...prose(page).matchAll(/^#+ (.*)$/gm)].map(([, title]) =>
  title.replace(/\]\(.*?\)/g, '').toLowerCase().replace(/[^\p{L}\p{N}_ -]/gu, '').replaceAll(' ', '-'));

test('has no link to a missing file or heading', () => {
  const pages = readdirSync(home, {recursive: true}).filter(name => name.endsWith('.md'));
  assert.ok(pages.includes('docs/operations/security.md'));
  const dead = pages.flatMap(name => {
    const page = resolve(home, name);
    return [...prose(page).replace(/`[^`\n]*`/g, '').matchAll(/\]\(([^):#]*)(?:#([^)]*))?\)/g)].filter(([, path, anchor]) => {
      const target = path ? resolve(dirname(page), path) : page;
      return !existsSync(target) || (anchor && target.endsWith('.md') && !anchors(target).includes(anchor));
    }).map(([link]) => `${name}: ${link.slice(2, -1)}`);
  });
  assert.deepEqual(dead, [], 'correct these links, or name a file that the archive lacks without linking to it');
});

test('has no sources but the samples', () => {
  const folders = readdirSync(home, {withFileTypes: true}).filter(entry => entry.isDirectory()).map(entry => entry.name);
  assert.deepEqual(folders.sort(), ['bin', 'completion', 'deploy', 'docs', 'lib', 'libexec', 'licenses', 'samples']);
});
