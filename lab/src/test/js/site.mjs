// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
// Run this with lab/site --check.
import assert from 'node:assert/strict';
import {spawn} from 'node:child_process';
import {existsSync, mkdirSync, readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {createInterface} from 'node:readline';
import {pathToFileURL} from 'node:url';
import {chromium} from 'playwright-core';

const [root, site, executablePath] = process.argv.slice(2);
const scripts = join(root, 'lab/src/main/js/site');
const {writeBook} = await import(pathToFileURL(join(scripts, 'book.mjs')));
const {brokenLinks} = await import(pathToFileURL(join(scripts, 'links.mjs')));

function refuseBrokenLinks() {
  mkdirSync('sample/docs', {recursive: true});
  writeFileSync('sample/README.md', '# Sample\n');
  writeFileSync('sample/docs/README.md', '# Contents\n\n## Part\n\n- [page](page.md)\n');
  writeFileSync('sample/docs/unlisted.md', '# Unlisted\n');
  const build = text => () => {
    writeFileSync('sample/docs/page.md', `# Page\n\n${text}\n`);
    writeBook('sample', 'sample/book', []);
  };
  build('`[a](Gone.java)`\n```\n[b](Gone.java)\n```')();
  assert.throws(build('[a](../Gone.java)'), /Gone.java, which does not exist/);
  assert.throws(build('[a](unlisted.md)'), /add it to docs\/README.md/);

  writeFileSync('sample/a.html', `<h1 id="top"><a href="#top"><a href="a.html#top"><a href="https://example.invalid/">
    <a href="#gone"><a href="a.html#gone"><a href="gone.html"><img alt="" src="https://example.invalid/a.png">`);
  assert.deepEqual(brokenLinks('sample', ['a.html']).map(problem => problem.slice('a.html: '.length)),
    ['#gone', 'a.html#gone', 'gone.html', 'https://example.invalid/a.png']);
}

const heading = (page, text) => page.locator('main h1', {hasText: text}).waitFor();

async function expectFrontPage(page) {
  const text = await page.locator('main').innerText();
  const otherWays = readFileSync(join(root, 'docs/reference/other-ways.md'), 'utf8').match(/(?<=^\| `)[\w.]+/gm);
  assert.ok(otherWays.includes('DecidingStateMachine'));
  assert.deepEqual(otherWays.filter(name => /[A-Z]/.test(name) && text.includes(name)), []);
  assert.equal(await page.locator('main :is(td, dt) > a > code').count(), 12);
}

async function navigate(page) {
  await expectFrontPage(page);
  await page.screenshot({path: 'front.png'});
  const navigation = page.getByRole('navigation', {name: 'Table of contents'});
  assert.deepEqual(await navigation.locator('.part-title').allTextContents(),
    ['Learn', 'Build', 'Operate', 'Reference', 'Algorithms', 'Internals']);
  await navigation.getByRole('link', {name: 'Concepts', exact: true}).click();
  await heading(page, 'Concepts');
  assert.ok(await page.locator('main img').first().evaluate(image => image.decode().then(() => image.naturalWidth > 300)));
  await page.screenshot({path: 'diagram.png'});

  await navigation.getByRole('link', {name: 'Change your application'}).click();
  await page.getByRole('link', {name: 'the new code'}).click();
  await page.getByText('class JobQueue').waitFor();
  await page.getByRole('link', {name: 'Consenso'}).click();
  await heading(page, 'Consenso');
}

async function searchForIncident(page) {
  await page.waitForLoadState();
  await page.getByRole('button', {name: 'Toggle Searchbar'}).click();
  const search = text => page.getByRole('searchbox').fill(text).then(() => page.keyboard.press('End'));
  await search('quorumReads');
  await page.locator('#mdbook-searchresults a', {hasText: 'PaxosOptions'}).waitFor();
  await search('WARN node-7: the group knows another storage of node-7');
  const first = page.locator('#mdbook-searchresults-outer a').first();
  await page.locator('#incidents a').first().waitFor();
  await page.screenshot({path: 'search.png'});
  await first.click();
  await heading(page, 'Replace a lost disk');
}

async function readJavadoc(page) {
  await page.getByRole('link', {name: 'Javadoc'}).click();
  await page.locator('main dt').first().waitFor();
  await expectFrontPage(page);
  await page.screenshot({path: 'javadoc-front.png'});
  assert.doesNotMatch(readFileSync(join(site, 'api/element-list'), 'utf8'), /\.(internal|proto)\b/);
  assert.ok(!existsSync(join(site, 'api/io/consenso/ForeignText.html')), 'an internal type has no page');
  await page.locator('dl').getByRole('link', {name: 'TypedGroup'}).click();
  await page.locator('section[id^="propose("]').first().waitFor();
  await page.screenshot({path: 'javadoc.png'});
  await page.waitForLoadState();
  await page.locator('#search-input').pressSequentially('ConsensoLockP');
  await page.locator('.ui-autocomplete li', {hasText: /\.ConsensoLockProvider$/}).click();
  await heading(page, 'Class ConsensoLockProvider');
}

refuseBrokenLinks();
const server = spawn(process.execPath, [join(scripts, 'serve.mjs'), site, '0'], {stdio: ['ignore', 'pipe', 'inherit']});
let browser;
try {
  const {value: url} = await createInterface(server.stdout)[Symbol.asyncIterator]().next();
  browser = await chromium.launch({executablePath, args: ['--disable-gpu']});
  const page = await browser.newPage({viewport: {width: 1280, height: 900}, reducedMotion: 'reduce'});
  // .ci/run gives this check only the CPU time that other parts leave.
  page.setDefaultTimeout(180_000);
  const errors = [];
  page.on('pageerror', error => errors.push(error));
  page.on('console', message => message.type() === 'error' && errors.push(`${message.text()} ${message.location().url}`));
  page.on('request', request => request.url().startsWith(url) || errors.push(`loads ${request.url()}`));
  await page.goto(url);
  await navigate(page);
  await searchForIncident(page);
  await page.goto(url);
  await readJavadoc(page);
  assert.deepEqual(errors, []);
  console.log('PASS the navigation, the search, a diagram and the Javadoc of the site');
} finally {
  await browser?.close();
  server.kill();
}
