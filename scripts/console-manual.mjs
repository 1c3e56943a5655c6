// Turns the manual into pages of the web console, so that the links of the runbooks work without the internet.
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { Marked } from 'marked';

const RUNBOOKS = 'docs/guides/runbooks.md';

/** All pages are in one folder, so that their relative links also work behind a proxy. */
const addressOf = (file) => (file === RUNBOOKS ? 'runbooks' : file.replace(/\.md$/, '').replaceAll('/', '-'));

/** As on GitHub. */
const anchorOf = (heading) =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}_ -]/gu, '')
    .replaceAll(' ', '-');

/** Each page has its `address`, its `title` and its `body` in HTML. */
export function manualPages(root) {
  const files = readdirSync(join(root, 'docs'), { recursive: true })
    .map((file) => posix.join('docs', file.replaceAll('\\', '/')))
    .filter((file) => file.endsWith('.md') && !file.startsWith('docs/maintainers/'));
  files.push('charts/quorate/README.md');
  return files.toSorted().map((file) => {
    const text = readFileSync(join(root, file), 'utf8');
    const renderer = {
      heading({ text: heading, tokens, depth }) {
        return `<h${depth} id="${anchorOf(heading)}">${this.parser.parseInline(tokens)}</h${depth}>`;
      },
      image: () => '',
      link({ href, tokens }) {
        if (/^(#|https?:)/.test(href)) return false;
        const [path, anchor] = posix.join(posix.dirname(file), href).split('#');
        const words = this.parser.parseInline(tokens);
        if (!files.includes(path)) return `${words} (<code>${path}</code>)`;
        return `<a href="${addressOf(path)}${anchor === undefined ? '' : `#${anchor}`}">${words}</a>`;
      },
    };
    return { address: addressOf(file), title: /^# (.*)/m.exec(text)[1], body: new Marked({ renderer }).parse(text) };
  });
}
