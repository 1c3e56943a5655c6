// Builds the files that the web console serves, by path. scripts/build.mjs embeds them in the program.
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { build } from 'esbuild';
import { Marked } from 'marked';

const html = (title, body) => `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${title}</title>
<link rel="icon" href="icon.svg">
<link rel="stylesheet" href="style.css">
<body data-mode="{{mode}}">${body}</body>
</html>`;

const markdown = new Marked({
  renderer: {
    heading: ({ text, depth }) => `<h${depth} id="${text.toLowerCase()}">${text}</h${depth}>`,
    // The console doesn't serve the other pages, so their paths are shown instead.
    link: ({ href, text }) => (/^(#|https:)/.test(href) ? false : `${text} (<code>${posix.join('docs/guides', href)}</code>)`),
  },
});

export async function consoleFiles(root) {
  const folder = join(root, 'src/console/page');
  const bundle = async (file) => {
    const options = { bundle: true, minify: true, format: 'iife', target: 'es2022', write: false, logLevel: 'warning' };
    return (await build({ ...options, entryPoints: [join(folder, file)] })).outputFiles[0].text;
  };
  const runbooks = await markdown.parse(readFileSync(join(root, 'docs/guides/runbooks.md'), 'utf8'));
  const top = '<nav class="top"><a class="brand" href="."><img src="icon.svg" alt="">Quorate</a><a href=".">Clusters</a></nav>';
  return {
    '/': { type: 'text/html', text: html('Quorate', '<script src="main.js"></script>') },
    '/runbooks': { type: 'text/html', text: html('Runbooks · Quorate', `${top}<main class="runbooks">${runbooks}</main>`) },
    '/main.js': { type: 'text/javascript', text: await bundle('main.tsx') },
    '/style.css': { type: 'text/css', text: await bundle('style.css') },
    '/icon.svg': { type: 'image/svg+xml', text: readFileSync(join(folder, 'icon.svg'), 'utf8') },
  };
}
