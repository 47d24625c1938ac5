// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
// Reads the structure of the manual from its Markdown.

/** Returns the first heading of a page, without marks for code. */
export const titleOf = text => text.match(/^# (.*)/m)[1].replaceAll('`', '');

/**
 * Returns the parts of docs/README.md, each with its entries in order. An entry has a depth, and either the target of a
 * link or a label. A label is the text before a colon at the start of an item, and the links of that item are below it.
 */
export function partsOf(contents) {
  return contents.split(/^## /m).slice(1).map(part => {
    const [title, ...items] = part.split(/\n(?= *- )/);
    return {title: title.split('\n')[0], entries: items.flatMap(entriesOf)};
  });
}

function entriesOf(item) {
  const [, indent, label] = item.match(/^( *)- (?:([^[:]+):)?/);
  const depth = indent.length / 2;
  const links = [...item.matchAll(/]\(([^)#]+)/g)].map(([, target]) => ({depth: label ? depth + 1 : depth, target}));
  return label ? [{depth, label}, ...links] : links;
}

/** Returns the types to learn first, from the table of the tutorial. Each job is plain text. */
export function firstTypes(tutorial) {
  return [...tutorial.matchAll(/^\| `(io\.consenso[\w.]+)` \| (.*) \|$/gm)].map(([, type, job]) => ({
    name: type.split('.').pop(),
    page: `${type.replaceAll('.', '/')}.html`,
    job: job.replace(/\[([^\]]*)]\([^)]*\)/g, '$1').replaceAll('`', ''),
  }));
}

/** Returns each message in the index of the incidents, with its symptom, and the title and target of its link. */
export function incidentsOf(index) {
  return [...index.matchAll(/^\| (.*) \| (`.*`) \| \[(.*)]\((.*)\) \|$/gm)].flatMap(([, symptom, messages, title, target]) =>
    [...messages.matchAll(/`([^`]+)`/g)].map(([, message]) => ({message, symptom: symptom.replaceAll('`', ''), title, target})));
}
