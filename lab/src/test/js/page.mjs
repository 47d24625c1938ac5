// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
// Run this with lab/check page.
import assert from 'node:assert/strict';
import {execFileSync, spawn} from 'node:child_process';
import {once} from 'node:events';
import {readFileSync, rmSync} from 'node:fs';
import {createServer} from 'node:net';
import {join} from 'node:path';
import {createInterface} from 'node:readline';
import {setTimeout as sleep} from 'node:timers/promises';
import {chromium} from 'playwright-core';
import {createClient, createCluster} from 'redis';

const [kv, executablePath, option] = process.argv.slice(2);

const isFree = port => new Promise(resolve => {
  const probe = createServer().on('error', () => resolve(false));
  probe.listen(port, '127.0.0.1', () => probe.close(() => resolve(true)));
});

async function freePort() {
  for (let first = 12000; ; first += 10) {
    const ports = [0, 1000, 2000, 10000].flatMap(distance => [0, 1, 2, 3, 4].map(node => first + distance + node));
    if ((await Promise.all(ports.map(isFree))).every(Boolean)) return first;
  }
}

async function pageUrl(up) {
  for await (const line of createInterface(up.stdout)) {
    if (line.includes('http://')) return line.slice(line.indexOf('http://'));
  }
  throw new Error('kv up has ended');
}

async function withRedis(port, action) {
  const redis = await createClient({socket: {host: '127.0.0.1', port}}).connect();
  await action(redis).finally(() => redis.destroy());
}

async function useStore(redis) {
  assert.equal((await redis.sendCommand(['HELLO'])).proto, 3);
  await redis.set('stays', 'hello');
  await redis.set('expires', 'soon', {expiration: {type: 'PX', value: 200}});
  for (let tries = 0; await redis.get('expires') !== null; tries++) {
    assert.ok(tries < 100, 'a key expires although nobody writes');
    await sleep(100);
  }
  assert.deepEqual((await redis.scan('0')).keys, ['stays']);
  assert.deepEqual(await redis.multi().incr('count').unlink('count').exec(), [1, 1]);
}

async function usePage(page, ready) {
  const headline = text => page.locator('h1', {hasText: text}).textContent();
  const leaderExcept = async id => (await headline(new RegExp(`Node [^${id}] is the leader`)))[5];
  const press = (name, id) => page.locator(`#node-${id}`).getByRole('button', {name}).click();
  const allWork = count => page.getByText(`${count} of ${count} voters work`).waitFor();

  await page.locator('#writes div').nth(20).waitFor();
  await page.screenshot({path: 'calm.png'});
  let leader = await leaderExcept('-');
  assert.equal(await ready(leader), 200);
  for (const fault of ['Pause', 'Cut off', 'Kill']) {
    const former = leader;
    await press(fault, former);
    await page.locator(`#node-${former}.bad`).waitFor();
    if (fault === 'Pause') await page.screenshot({path: 'fail-over.png'});
    leader = await leaderExcept(former);
    await page.getByText(`Node ${leader} won the election`).first().waitFor();
    if (fault === 'Cut off') {
      await sleep(1500);
      assert.equal(await ready(former), 503);
    }
    await press('Heal', former);
    await page.locator(`#node-${former} .role`, {hasText: 'follower'}).waitFor();
  }
  for (const count of [4, 5]) {
    await page.getByRole('button', {name: 'Add a node'}).click();
    await allWork(count);
  }
  await page.getByText('Node e joined as a voter').waitFor();
  await page.screenshot({path: 'five-nodes.png'});
}

/** Gives the page a fixed view, because a real node catches up too quickly. */
async function showVoterBehind(page, url) {
  const nodes = Object.entries({a: 90_000, b: 89_990, c: 500}).map(([id, index]) => ({
    id,
    fault: 'NONE',
    info: {node: id, role: id === 'a' ? 'leader' : 'follower', voters: 'a,b,c', commit_index: `${index}`, applied_index: `${index}`},
  }));
  await page.addInitScript(() => window.EventSource = class {});
  await page.goto(url);
  await page.evaluate(view => show(view), {leader: 'a', nodes, events: []});
  assert.equal(await page.locator('#summary').textContent(), '2 of 3 voters work. A write needs 2.');
  assert.equal(await page.locator('#node-c.warn .role').textContent(), 'catching up');
}

async function usePartitions(page) {
  const headline = text => page.locator('h1', {hasText: text}).waitFor();
  const cells = (id, kind) => page.locator(`#node-${id} .cell.${kind}`);
  const press = (name, id) => page.locator(`#node-${id}`).getByRole('button', {name}).click();
  const haveShares = (count, text) => page.locator('.role', {hasText: text}).nth(count - 1).waitFor();

  await haveShares(3, 'leads 4, holds 12');
  assert.equal(await cells('a', 'leader').count(), 4);
  assert.ok(await page.locator('#node-a [value=remove]').isDisabled(), 'three copies need three nodes');
  await page.getByRole('button', {name: 'Add a node'}).click();
  await cells('d', 'joining').first().waitFor();
  await page.screenshot({path: 'partitions-move.png'});
  await haveShares(4, 'leads 3, holds 9');
  await headline('12 partitions are balanced');
  await press('Remove', 'a');
  await page.getByText('Node a handed over its copies and stopped').waitFor();
  await page.locator('#node-a').waitFor({state: 'detached'});
  await haveShares(3, 'leads 4, holds 12');
  await page.screenshot({path: 'partitions.png'});
}

async function useCluster(port, action) {
  const cluster = await createCluster({rootNodes: [{socket: {host: '127.0.0.1', port}}]}).connect();
  await action(cluster).finally(() => cluster.destroy());
}

const root = join(kv, '../..');

/** Returns the words of each command in a guide, with the ports of this test. */
function commandsOf(guide) {
  return readFileSync(join(root, 'docs', guide), 'utf8')
    .replace(/:(6379|7001|8379)/g, (_, shown) => `:${port + {6379: 0, 7001: 10000, 8379: 2000}[shown]}`)
    .match(/^(curl |examples\/|cli\/).*/gm)
    .map(line => line.split(' '));
}

async function followMonitoringGuide() {
  for (const [, address] of commandsOf('operate/monitoring.md')) {
    assert.equal((await fetch(`http://${address}`)).status, 200, address);
  }
}

async function followTlsGuide() {
  const run = ([program, ...words]) => execFileSync(join(root, program), words, {env, encoding: 'utf8'});
  const [certificates, [program, ...words], members] = commandsOf('operate/tls.md');
  run(certificates);
  const node = spawn(join(root, program), words.filter(word => word !== '&'), {env, stdio: 'ignore'});
  const stopped = once(node, 'exit');
  try {
    // The client connects again until the node has started.
    const redis = createClient({socket: {host: '127.0.0.1', port, reconnectStrategy: tries => tries < 600 && 100}});
    (await redis.on('error', () => {}).connect()).destroy();
    assert.match(run(members), /a +voter/);
  } finally {
    node.kill();
    await stopped;
  }
}

const port = await freePort();
rmSync('data', {recursive: true, force: true});
const env = {...process.env, JAVA_OPTS: '-Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC'};

/** Runs kv up with these flags, and passes its page to the action. */
async function withUp(browser, flags, action) {
  const up = spawn(kv, ['up', '--port', port, '--data', 'data', ...flags], {env, stdio: ['ignore', 'pipe', 'inherit']});
  const ended = once(up, 'exit');
  const page = await browser.newPage({viewport: {width: 1240, height: 650}});
  try {
    page.setDefaultTimeout(60_000);
    const errors = [];
    page.on('pageerror', error => errors.push(error));
    await action(page, await pageUrl(up));
    assert.deepEqual(errors, []);
  } finally {
    await page.close();
    up.kill();
    await ended;
  }
  rmSync('data', {recursive: true});
}

const browser = await chromium.launch({executablePath, args: ['--disable-gpu']});
try {
  await withUp(browser, [], async (page, url) => {
    const monitoring = (id, path) => fetch(`http://127.0.0.1:${port + 2000 + 'abc'.indexOf(id)}/${path}`);
    await withRedis(port, useStore);
    await followMonitoringGuide();
    assert.match(await (await monitoring('a', 'metrics')).text(), /consenso_voters\{group="kv",node="a"\} 3/);
    const foreign = await fetch(`${url}/action`, {method: 'POST', body: 'KILLED a', headers: {Origin: 'http://other'}});
    assert.equal(foreign.status, 403);
    await page.goto(url);
    await usePage(page, async id => (await monitoring(id, 'ready')).status);
    await withRedis(port + 4, async redis => assert.equal(await redis.get('stays'), 'hello'));
    await showVoterBehind(page, url);
  });
  console.log('PASS the page, node-redis and the metrics of kv up');

  if (option !== '--short') {
    await withUp(browser, ['--partitions', 12], async (page, url) => {
      const keys = Array.from({length: 50}, (_, number) => `key${number}`);
      await useCluster(port, cluster => Promise.all(keys.map(key => cluster.set(key, key))));
      await page.goto(url);
      await usePartitions(page);
      await useCluster(port + 3, async cluster => assert.deepEqual(await Promise.all(keys.map(key => cluster.get(key))), keys));
    });
    console.log('PASS the page and node-redis with partitions');
  }
} finally {
  await browser.close();
}
await followTlsGuide();
console.log('PASS the guide to TLS');
