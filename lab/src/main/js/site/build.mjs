// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
// Run this with lab/site. Arguments: the checkout, the directory to write, the program mdbook.
import {execFileSync} from 'node:child_process';
import {copyFileSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {join, posix} from 'node:path';
import {writeBook} from './book.mjs';
import {firstTypes, incidentsOf} from './contents.mjs';
import {writeJavadoc} from './javadoc.mjs';
import {brokenLinks} from './links.mjs';

const [root, site, mdbook] = process.argv.slice(2);
const work = `${site}-sources`;
try {
  for (const directory of [site, work]) rmSync(directory, {recursive: true, force: true});
  const types = firstTypes(readFileSync(join(root, 'docs/learn/getting-started.md'), 'utf8'));
  const pages = writeBook(root, join(work, 'src'), types);
  for (const file of ['book.toml', 'site.css', 'incident-search.js']) copyFileSync(new URL(file, import.meta.url), join(work, file));
  const incidents = incidentsOf(readFileSync(join(root, 'docs/operate/incidents/README.md'), 'utf8'))
    .map(({target, ...incident}) => ({...incident, page: posix.join('operate/incidents', target).replace('.md', '.html')}));
  writeFileSync(join(work, 'incidents.js'), `const INCIDENTS = ${JSON.stringify(incidents)};\n`);
  execFileSync(mdbook, ['build', '--dest-dir', site, work], {stdio: 'inherit', env: {...process.env, MDBOOK_LOG: 'warn'}});
  writeJavadoc(root, work, join(site, 'api'), types);
  // Pages of the Javadoc name no icon, so browsers ask for this one.
  copyFileSync(join(site, 'favicon.png'), join(site, 'favicon.ico'));
  const broken = brokenLinks(site, [...pages, 'api/index.html']);
  if (broken.length > 0) throw new Error(`broken links:\n${broken.join('\n')}`);
} catch (error) {
  console.error(`FAIL ${error.message}`);
  process.exitCode = 1;
}
