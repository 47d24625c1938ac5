// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
// Changes the links of Markdown, and checks those of the finished site.
import {existsSync, readFileSync} from 'node:fs';
import {join, posix} from 'node:path';

const CODE_OR_LINK = /^[ >]*(`{3,}|~{3,})[^]*?^[ >]*\1|`[^`\n]*`|]\(([^)#\s]+)/gm;

const isRemote = target => /^([a-z]+:|\/\/)/.test(target);

/** Replaces the path of each relative link outside code. */
export function mapLinks(markdown, change) {
  return markdown.replace(CODE_OR_LINK, (all, fence, path) => (path && !isRemote(path) ? `](${change(path)}` : all));
}

/** Returns the links of these HTML files whose file or anchor is missing, and all that would load from another host. */
export function brokenLinks(site, pages) {
  const read = page => readFileSync(join(site, page), 'utf8');
  const resolves = (page, tag, target) => {
    if (isRemote(target)) return tag === 'a';
    const [path, anchor] = target.split('#').map(decodeURIComponent);
    const file = path ? posix.join(posix.dirname(page), path) : page;
    return !file.startsWith('..') && existsSync(join(site, file)) && (!anchor || read(file).includes(` id="${anchor}"`));
  };
  return pages.flatMap(page => [...read(page).matchAll(/<(\w+)[^<>]*? (?:href|src)="([^"]*)"/g)]
    .filter(([, tag, target]) => !resolves(page, tag, target))
    .map(([, , target]) => `${page}: ${target}`));
}
