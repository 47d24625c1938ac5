// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
// Writes one Javadoc for all modules of the BOM. Some have no module descriptor, so all are on the class path.
import {execFileSync} from 'node:child_process';
import {existsSync, readFileSync, readdirSync, writeFileSync} from 'node:fs';
import {delimiter, dirname, join, sep} from 'node:path';
import {escape} from './html.mjs';

const read = (...path) => readFileSync(join(...path), 'utf8');

/** Returns the artifact and the directory of each module in the BOM. */
function libraryModules(root) {
  const published = read(root, 'bom/pom.xml').split('<dependencyManagement>')[1];
  return [...read(root, 'pom.xml').matchAll(/^ {4}<module>(.*)<\/module>/gm)]
    .map(([, path]) => ({artifact: read(root, path, 'pom.xml').match(/^ {2}<artifactId>(.*)</m)[1], directory: join(root, path)}))
    .filter(({artifact}) => published.includes(`<artifactId>${artifact}<`));
}

/** Returns the sources of the exported packages with their package names, without the types that are marked as internal. */
function exportedSources(directory) {
  const sources = join(directory, 'src/main/java');
  if (!existsSync(sources)) return [];
  const descriptor = existsSync(join(sources, 'module-info.java')) && read(sources, 'module-info.java');
  const files = readdirSync(sources, {recursive: true})
    .filter(file => file.endsWith('.java'))
    .map(file => ({path: join(sources, file), name: dirname(file).replaceAll(sep, '.')}))
    .filter(({name}) => (descriptor ? descriptor.includes(`exports ${name};`) : !/\.internal\b/.test(name)))
    .map(file => ({...file, text: read(file.path)}))
    .filter(({text}) => !/^@Internal$/m.test(text));
  const withApi = new Set(files.filter(({text}) => /^public /m.test(text)).map(({name}) => name));
  return files.filter(({name}) => withApi.has(name));
}

function librariesOf({artifact, directory}) {
  const list = join(directory, 'target/classpath.txt');
  if (!existsSync(list)) throw new Error(`${artifact} has no target/classpath.txt; run lab/site without --no-compile`);
  return read(list).trim().split(delimiter).filter(entry => entry.endsWith('.jar') && !/consensus-[^/]*$/.test(entry));
}

const overview = types => `<body>
<p>Consenso replicates your state machine with Raft or Multi-Paxos. <a href="../index.html">The manual</a> begins with a
<a href="../learn/getting-started.html">tutorial</a>. Learn these twelve types first:</p>
<dl style="display: grid; grid-template-columns: max-content auto; gap: 0.4em 0">
${types.map(({name, page, job}) => `<dt><a href="${page}"><code>${name}</code></a></dt><dd>${escape(job)}</dd>`).join('\n')}
</dl>
</body>`;

/** Writes the Javadoc to `out`, and files for the tool to `work`. Throws if a comment has an error. */
export function writeJavadoc(root, work, out, types) {
  const modules = libraryModules(root).map(module => ({...module, sources: exportedSources(module.directory)}));
  const documented = modules.filter(({sources}) => sources.length > 0);
  const classPath = new Set([...modules.map(({directory}) => join(directory, 'target/classes')), ...documented.flatMap(librariesOf)]);
  writeFileSync(join(work, 'overview.html'), overview(types));
  const options = [
    '-d', out, '-classpath', [...classPath].join(delimiter), '-overview', join(work, 'overview.html'),
    '-encoding', 'UTF-8', '-docencoding', 'UTF-8', '-quiet', '-notimestamp', '--no-platform-links', '-Xdoclint:all,-missing',
    '-noqualifier', 'java.*',
    '-doctitle', 'Consenso', '-windowtitle', 'Consenso', '-header', '<a href="{@docRoot}/../index.html">Manual</a>',
    ...documented.flatMap(({artifact, sources}) =>
      ['-group', artifact.replace('consensus-', ''), [...new Set(sources.map(({name}) => name))].join(':')]),
    ...documented.flatMap(({sources}) => sources.map(({path}) => path)),
  ];
  writeFileSync(join(work, 'javadoc.txt'), options.map(option => JSON.stringify(option)).join('\n'));
  const tool = process.env.JAVA_HOME ? join(process.env.JAVA_HOME, 'bin/javadoc') : 'javadoc';
  execFileSync(tool, ['-J-XX:TieredStopAtLevel=1', '-J-XX:+UseSerialGC', `@${join(work, 'javadoc.txt')}`], {stdio: 'inherit'});
}
