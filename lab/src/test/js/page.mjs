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
  return action(redis).finally(() => redis.destroy());
}

async function awaitExpiry(redis) {
  await redis.set('expires', 'soon', {expiration: {type: 'PX', value: 200}});
  for (let tries = 0; await redis.get('expires') !== null; tries++) {
    assert.ok(tries < 100, 'a key expires although nobody writes');
    await sleep(100);
  }
}

async function useStore(redis) {
  assert.equal((await redis.sendCommand(['HELLO'])).proto, 3);
  await redis.set('stays', 'hello');
  await awaitExpiry(redis);
  assert.deepEqual((await redis.scan('0')).keys, ['stays']);
  assert.deepEqual(await redis.multi().incr('count').unlink('count').exec(), [1, 1]);
}

const headline = (page, text) => page.locator('h1', {hasText: text}).textContent();
const button = (page, name, id) => page.locator(`#node-${id}`).getByRole('button', {name});
const awaitRole = (page, id, text) => page.locator(`#node-${id} .role`, {hasText: text}).waitFor();
const portOf = id => port + id.charCodeAt(0) - 'a'.charCodeAt(0);
const leaderExcept = async (page, id) => (await headline(page, new RegExp(`Node [^${id}] is the leader`)))[5];
const allWork = (page, count) => page.getByText(`${count} of ${count} voters work`).waitFor();

/** Presses the button of a fault, and waits until the page shows its result. */
async function inject(page, fault, id) {
  await button(page, fault, id).click();
  await awaitRole(page, id, {Pause: 'paused', 'Cut off': 'cut off', Kill: 'killed'}[fault]);
}

/** Returns whether a node confirms a write in time. After ASKING, a node with partitions accepts any key. */
const isWritten = (id, key, millis) => withRedis(portOf(id), redis => {
  redis.sendCommand(['ASKING']).catch(() => {});
  return Promise.race([redis.set(key, 'written').then(() => true, () => false), sleep(millis, false, {ref: false})]);
});

/** Returns how many groups cannot write, according to the headline. */
function claimedFailures(text) {
  if (/is the leader|are balanced|partitions (move|serve)/.test(text)) return 0;
  return /^No (majority|leader)/.test(text) ? 1 : Number(text.match(/^(\d+) of \d+ partitions have no leader/)[1]);
}

/**
 * Writes one key of each group through a node, and returns how many writes fail. The headline must give the same number.
 * It may lag behind an election, but must never promise a write that fails.
 */
async function compareWithWrites(page, id, keys = ['probe']) {
  for (let tries = 1; ; tries++) {
    const before = await headline(page, /./);
    const millis = claimedFailures(before) === 0 ? 15_000 : 2000;
    const failures = (await Promise.all(keys.map(key => isWritten(id, key, millis)))).filter(done => !done).length;
    const after = await headline(page, /./);
    const claimed = [before, after].map(claimedFailures);
    if (claimed.every(count => count === failures)) return failures;
    assert.ok(claimed.some(count => count > 0), `${failures} writes fail at "${after}"`);
    assert.ok(tries < 30, `${failures} writes fail at "${after}"`);
    await sleep(300);
  }
}

async function failOver(page, ready) {
  await page.locator('#writes div').nth(20).waitFor();
  await page.screenshot({path: 'calm.png'});
  let leader = await leaderExcept(page, '-');
  assert.equal(await ready(leader), 200);
  for (const fault of ['Pause', 'Cut off', 'Kill']) {
    const former = leader;
    await inject(page, fault, former);
    if (fault === 'Pause') await page.screenshot({path: 'fail-over.png'});
    leader = await leaderExcept(page, former);
    await page.getByText(`Node ${leader} won the election`).first().waitFor();
    assert.equal(await compareWithWrites(page, leader), 0);
    if (fault === 'Cut off') {
      await sleep(1500);
      assert.equal(await ready(former), 503);
    }
    await button(page, 'Heal', former).click();
    await awaitRole(page, former, 'follower');
    assert.equal(await compareWithWrites(page, former), 0);
  }
}

/** A browser opens at most six connections to a server, for all of its tabs. */
async function useManyTabs(page) {
  const tabs = [];
  for (let count = 0; count < 6; count++) {
    tabs.push(await page.context().newPage());
    await tabs.at(-1).goto(page.url());
    await allWork(tabs.at(-1), 3);
  }
  await inject(page, 'Pause', 'c');
  await button(tabs[0], 'Heal', 'c').click();
  await Promise.all(tabs.map(tab => tab.close()));
  await allWork(page, 3);
}

async function stopBySignal(page) {
  const id = await leaderExcept(page, '-');
  const pid = Number((await withRedis(portOf(id), redis => redis.info('server'))).match(/process_id:(\d+)/)[1]);
  process.kill(pid, 'SIGSTOP');
  await awaitRole(page, id, 'no answer');
  assert.equal(await compareWithWrites(page, await leaderExcept(page, id)), 0);
  await button(page, 'Heal', id).click();
  await allWork(page, 3);
}

async function useKeyboard(page) {
  const focused = () => page.evaluate(() => document.activeElement.ariaLabel);
  await button(page, 'Pause', 'b').press('Enter');
  await awaitRole(page, 'b', 'paused');
  await sleep(500);
  assert.equal(await focused(), 'Pause node b');
  for (const key of ['Tab', 'Tab', 'Space']) await page.keyboard.press(key);
  await allWork(page, 3);
  assert.equal(await focused(), 'Heal node b');
}

async function selectAnEvent(page) {
  const selected = () => page.evaluate(() => getSelection().toString());
  await page.locator('#events span').first().selectText();
  const text = await selected();
  assert.match(text, /node/i);
  for (const [action, role] of [['PAUSED a', 'paused'], ['NONE a', /leader|follower/]]) {
    await fetch(`${page.url()}action`, {method: 'POST', body: action});
    await awaitRole(page, 'a', role);
  }
  assert.equal(await selected(), text);
  await allWork(page, 3);
}

/** The leader survives, so for a moment it still reports that it leads. */
async function loseMajority(page) {
  const leader = await leaderExcept(page, '-');
  const others = ['a', 'b', 'c'].filter(id => id !== leader);
  const roles = await page.evaluateHandle(() => {
    const seen = new Set();
    const note = () => document.querySelectorAll('.role').forEach(role => seen.add(role.textContent));
    new MutationObserver(note).observe(document.body, {childList: true, subtree: true});
    return seen;
  });
  for (const id of others) {
    await inject(page, 'Kill', id);
    await awaitRole(page, id, 'no answer');
  }
  assert.ok(!await roles.evaluate(seen => seen.has('starting')), 'a node that dies is not starting');
  assert.equal(await headline(page, /./), 'No majority: writes wait');
  assert.equal(await compareWithWrites(page, leader), 1);
  await page.getByText('Heal a node.').waitFor();
  await page.screenshot({path: 'no-majority.png'});
  for (const id of others) await button(page, 'Heal', id).click();
  await page.getByText(/Waiting for .* to start/).waitFor();
  await allWork(page, 3);
  await leaderExcept(page, '-');
  assert.equal(await compareWithWrites(page, others[0]), 0);
}

async function addVoters(page) {
  for (const [id, count] of [['d', 4], ['e', 5]]) {
    await page.getByRole('button', {name: 'Add a node'}).click();
    await allWork(page, count);
    await page.getByText(`Node ${id} joined as a voter`).waitFor();
    assert.equal(await compareWithWrites(page, id), 0);
  }
  await page.screenshot({path: 'five-nodes.png'});
}

async function stopCluster(page, stop) {
  await stop();
  await headline(page, 'The cluster has stopped');
  for (const each of await page.getByRole('button').all()) assert.ok(await each.isDisabled());
  assert.deepEqual([...new Set(await page.locator('.role').allTextContents())], ['no answer']);
  await page.screenshot({path: 'stopped.png'});
}

/** Gives the page a fixed view, for a state that real nodes leave too quickly. */
async function imitate(page, view) {
  await page.unrouteAll();
  await page.route('**/view', route => route.fulfill({json: {events: [], writes: [], pending: [], ...view}}));
  await page.reload();
  await page.locator('#node-a').waitFor();
}

async function showVoterBehind(page) {
  const nodes = Object.entries({a: 90_000, b: 89_990, c: 500}).map(([id, index]) => ({
    id,
    fault: 'NONE',
    info: {node: id, role: id === 'a' ? 'leader' : 'follower', voters: 'a,b,c', commit_index: `${index}`, applied_index: `${index}`},
  }));
  await imitate(page, {leader: 'a', nodes});
  assert.equal(await page.locator('#summary').textContent(), '2 of 3 voters work. A write needs 2.');
  assert.equal(await page.locator('#node-c.warn .role').textContent(), 'catching up');
}

async function showPartitionsWithoutLeaders(page) {
  const wanted = ['a', 'b', 'c'];
  const nodes = wanted.map(id => ({id, fault: 'NONE', info: {node: id, holds: '0,1', leads: ''}}));
  const move = {partition: 0, target: wanted, joining: [], leaving: []};
  for (const state of [{}, {isSettled: true}, {isKnown: false}, {moves: [move]}]) {
    const placement = {partitions: 2, copies: 3, wanted, isKnown: true, directory: wanted, moves: [], advice: [], ...state};
    await imitate(page, {nodes, placement});
    assert.equal(await headline(page, /./), '2 of 2 partitions have no leader');
  }
}

/** Returns one key of each partition. The partitions have equal ranges of slots. */
const keysOfPartitions = count => withRedis(port, async redis => {
  const keys = new Map();
  for (let number = 0; keys.size < count; number++) {
    const slot = await redis.clusterKeySlot(`probe${number}`);
    keys.set(Math.floor(((slot + 1) * count - 1) / 16384), `probe${number}`);
  }
  return [...keys.values()];
});

async function usePartitions(page) {
  const cells = (id, kind) => page.locator(`#node-${id} .cell.${kind}`);
  const haveShares = (count, text) => page.locator('.role', {hasText: text}).nth(count - 1).waitFor();
  const keys = await keysOfPartitions(12);
  const allServe = async id => {
    await headline(page, /are balanced|partitions (move|serve)/);
    assert.equal(await compareWithWrites(page, id, keys), 0);
  };

  await haveShares(3, 'leads 4, holds 12');
  assert.equal(await cells('a', 'leader').count(), 4);
  assert.ok(await button(page, 'Remove', 'a').isDisabled(), 'three copies need three nodes');
  await inject(page, 'Pause', 'a');
  await allServe('c');
  await inject(page, 'Kill', 'a');
  await allServe('c');
  await inject(page, 'Kill', 'b');
  assert.equal(await headline(page, /./), '12 of 12 partitions have no leader');
  assert.equal(await compareWithWrites(page, 'c', keys), 12);
  await page.screenshot({path: 'partitions-no-majority.png'});
  for (const id of ['a', 'b']) await button(page, 'Heal', id).click();
  await page.getByText(/Waiting for .* to start/).waitFor();
  await allServe('c');

  await page.getByRole('button', {name: 'Add a node'}).click();
  await cells('d', 'joining').first().waitFor();
  await page.screenshot({path: 'partitions-move.png'});
  await allServe('c');
  await haveShares(4, 'leads 3, holds 9');
  await headline(page, '12 partitions are balanced');
  for (const id of ['a', 'b']) await inject(page, 'Pause', id);
  const failures = await compareWithWrites(page, 'c', keys);
  assert.ok(failures > 0, 'some partitions have two copies on the paused nodes');
  for (const id of ['a', 'b']) await button(page, 'Heal', id).click();
  await allServe('d');

  await button(page, 'Remove', 'a').click();
  await page.getByText('Node a handed over its copies and stopped').waitFor();
  await page.locator('#node-a').waitFor({state: 'detached'});
  await haveShares(3, 'leads 4, holds 12');
  await allServe('d');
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

async function useCertificates() {
  const run = (program, words) => execFileSync(join(root, program), words.split(' '), {env, encoding: 'utf8'});
  const peer = `127.0.0.1:${port + 10000}`;
  run('examples/certificates', 'data/tls a admin');
  const flags = `--id a --peers a=${peer} --resp 127.0.0.1:${port} --data data/a --tls data/tls/a`;
  const node = spawn(kv, ['node', ...flags.split(' ')], {env, stdio: 'ignore'});
  const stopped = once(node, 'exit');
  try {
    // The client connects again until the node has started.
    const redis = createClient({socket: {host: '127.0.0.1', port, reconnectStrategy: tries => tries < 600 && 100}});
    (await redis.on('error', () => {}).connect()).destroy();
    assert.match(run('cli/consenso', `members --at ${peer} --cluster kv --group kv --tls data/tls/admin`), /a +voter/);
  } finally {
    node.kill();
    await stopped;
  }
}

const port = await freePort();
rmSync('data', {recursive: true, force: true});
const env = {...process.env, JAVA_OPTS: '-Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC'};

/** Runs kv up with these flags, and passes an empty tab, the URL of its page and a function that stops it to the action. */
async function withUp(browser, flags, action) {
  const up = spawn(kv, ['up', '--port', port, '--data', 'data', ...flags], {env, stdio: ['ignore', 'pipe', 'inherit']});
  const ended = once(up, 'exit');
  const stop = () => {
    up.kill();
    return ended;
  };
  const tabs = await browser.newContext({viewport: {width: 1240, height: 650}});
  try {
    tabs.setDefaultTimeout(60_000);
    const errors = [];
    tabs.on('weberror', event => errors.push(event.error()));
    const page = await tabs.newPage();
    await action(page, await pageUrl(up), stop);
    assert.deepEqual(errors, []);
  } finally {
    await stop();
    await tabs.close();
  }
  rmSync('data', {recursive: true});
}

const browser = await chromium.launch({executablePath, args: ['--disable-gpu']});
try {
  await withUp(browser, [], async (page, url, stop) => {
    const monitoring = (id, path) => fetch(`http://127.0.0.1:${port + 2000 + 'abc'.indexOf(id)}/${path}`);
    await withRedis(port, useStore);
    await followMonitoringGuide();
    assert.match(await (await monitoring('a', 'metrics')).text(), /consenso_voters\{group="kv",node="a"\} 3/);
    const foreign = await fetch(`${url}/action`, {method: 'POST', body: 'KILLED a', headers: {Origin: 'http://other'}});
    assert.equal(foreign.status, 403);
    await page.goto(url);
    await failOver(page, async id => (await monitoring(id, 'ready')).status);
    for (const step of [useManyTabs, stopBySignal, useKeyboard, selectAnEvent, loseMajority, addVoters]) await step(page);
    await withRedis(port + 4, async redis => assert.equal(await redis.get('stays'), 'hello'));
    await showVoterBehind(page);
    await showPartitionsWithoutLeaders(page);
    await page.unrouteAll();
    await page.reload();
    await allWork(page, 5);
    await stopCluster(page, stop);
  });
  console.log('PASS the page, node-redis and the metrics of kv up');

  if (option !== '--short') {
    await withUp(browser, ['--partitions', 12], async (page, url) => {
      const keys = Array.from({length: 50}, (_, number) => `key${number}`);
      await useCluster(port, cluster => Promise.all(keys.map(key => cluster.set(key, key))));
      await useCluster(port, awaitExpiry);
      await page.goto(url);
      await usePartitions(page);
      await useCluster(port + 3, async cluster => assert.deepEqual(await Promise.all(keys.map(key => cluster.get(key))), keys));
    });
    console.log('PASS the page and node-redis with partitions');
  }
} finally {
  await browser.close();
}
await useCertificates();
console.log('PASS a node and the command line with certificates');
