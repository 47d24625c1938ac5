// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
// Arranges the Markdown of the repository as a book for mdBook.
import {existsSync, mkdirSync, readFileSync, readdirSync, statSync, writeFileSync} from 'node:fs';
import {dirname, join, posix} from 'node:path';
import {partsOf, titleOf} from './contents.mjs';
import {sourcePage} from './html.mjs';
import {mapLinks} from './links.mjs';

const CONTENTS = 'docs/README.md';
const README = 'README.md';

/** Returns where a page or picture of the repository is in the book. */
const placeOf = file => (file.startsWith('docs/') ? file.slice('docs/'.length) : `project/${file}`).replace(/README\.md$/, 'index.md');

function frontPage(contents, readme, types) {
  const opening = readme.split('\n\n').slice(0, 2).join('\n\n');
  const rows = types.map(({name, page, job}) => `| [\`${name}\`](api/${page}) | ${job} |`);
  return `${opening}

[Getting started](learn/getting-started.md) leads to a tested service on three nodes. The [Javadoc](api/index.html) covers
all modules. Learn these twelve types first:

| type | job |
| --- | --- |
${rows.join('\n')}

#${contents}`;
}

/** Writes the sources of the book, and returns the paths that its pages will have. Throws if a link has no target. */
export function writeBook(root, book, types) {
  const read = file => readFileSync(join(root, file), 'utf8');
  const write = (place, content) => {
    mkdirSync(dirname(join(book, place)), {recursive: true});
    writeFileSync(join(book, place), content);
  };
  const pages = [CONTENTS, README];
  const summary = ['[Start](index.md)', `[Overview](${placeOf(README)})`];
  for (const {title, entries} of partsOf(read(CONTENTS))) {
    summary.push(`\n# ${title}\n`);
    for (const {depth, label, target} of entries) {
      const page = target && posix.join('docs', target);
      if (pages.includes(page)) throw new Error(`${CONTENTS} lists ${page} twice`);
      if (page) pages.push(page);
      summary.push(`${'  '.repeat(depth)}- ${page ? `[${titleOf(read(page))}](${placeOf(page)})` : `[${label}]()`}`);
    }
  }
  write('SUMMARY.md', `${summary.join('\n')}\n`);

  // Copies the target of a link into the book unless it is a page, and returns its place.
  const include = (from, file) => {
    if (pages.includes(file)) return placeOf(file);
    const path = join(root, file);
    if (file.startsWith('..') || !existsSync(path)) throw new Error(`${from} links to ${file}, which does not exist`);
    if (file.endsWith('.md')) throw new Error(`${from} links to ${file}; add it to ${CONTENTS}`);
    if (/\.(svg|png)$/.test(file)) {
      write(placeOf(file), readFileSync(path));
      return placeOf(file);
    }
    const place = `source/${file.replace(/\/$/, '')}.html`;
    const text = statSync(path).isDirectory() ? readdirSync(path).filter(name => name !== 'target').join('\n') : read(file);
    write(place, sourcePage(file, text, posix.relative(posix.dirname(place), '.')));
    return place;
  };
  for (const page of pages) {
    const place = placeOf(page);
    const text = mapLinks(read(page), path =>
      posix.relative(posix.dirname(place), include(page, posix.join(posix.dirname(page), path))));
    write(place, page === CONTENTS ? frontPage(text, read(README), types) : text);
  }
  return pages.map(page => placeOf(page).replace(/md$/, 'html'));
}
