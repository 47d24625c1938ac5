// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
// Run this with lab/site --serve. Arguments: the directory, the port. Prints the URL.
import {readFile} from 'node:fs/promises';
import {createServer} from 'node:http';
import {extname, join, posix} from 'node:path';

const TYPES = {
  '.html': 'text/html; charset=utf-8', '.css': 'text/css', '.js': 'text/javascript', '.svg': 'image/svg+xml', '.png': 'image/png',
};
const [site, port] = process.argv.slice(2);

const server = createServer(async (request, response) => {
  try {
    const path = posix.join('/', decodeURIComponent(request.url.split('?')[0])).replace(/\/$/, '/index.html');
    const content = await readFile(join(site, path));
    response.writeHead(200, {'Content-Type': TYPES[extname(path)] ?? 'application/octet-stream'}).end(content);
  } catch {
    response.writeHead(404, {'Content-Type': 'text/plain'}).end('not found\n');
  }
});
server.on('error', error => {
  console.error(`site: ${error.message}; choose another port with --serve=PORT`);
  process.exitCode = 1;
});
server.listen(Number(port), '127.0.0.1', () => console.log(`http://127.0.0.1:${server.address().port}/`));
