// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
export const escape = text => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;');

/** Returns a page that shows a text file. Its links are relative to the front page, which is at `home`. */
export const sourcePage = (name, text, home) => `<!DOCTYPE html>
<html lang="en">
<meta charset="utf-8">
<meta name="color-scheme" content="light dark">
<link rel="icon" href="${home}/favicon.svg">
<title>${escape(name)}</title>
<body style="margin: 2em; font-family: sans-serif">
<p><a href="${home}/index.html">Consenso</a> / ${escape(name)}</p>
<pre>${escape(text)}</pre>
`;
