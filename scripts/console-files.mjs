// Builds the files that the web console serves, by path. scripts/build.mjs embeds them in the program.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { manualPages } from './console-manual.mjs';

const html = (title, body) => `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${title}</title>
<link rel="icon" href="icon.svg">
<link rel="stylesheet" href="style.css">
<body data-mode="{{mode}}">${body}</body>
</html>`;

export async function consoleFiles(root) {
  const folder = join(root, 'src/tools/console/page');
  const bundle = async (file) => {
    const options = { bundle: true, minify: true, format: 'iife', target: 'es2022', write: false, logLevel: 'warning' };
    return (await build({ ...options, entryPoints: [join(folder, file)] })).outputFiles[0].text;
  };
  const top = '<nav class="top"><a class="brand" href="."><img src="icon.svg" alt="">Quorate</a><a href=".">Clusters</a></nav>';
  const pages = manualPages(root).map(({ address, title, body }) => [
    `/${address}`,
    { type: 'text/html', text: html(`${title} · Quorate`, `${top}<main class="manual">${body}</main>`) },
  ]);
  return {
    ...Object.fromEntries(pages),
    '/': { type: 'text/html', text: html('Quorate', '<script src="main.js"></script>') },
    '/main.js': { type: 'text/javascript', text: await bundle('main.tsx') },
    '/style.css': { type: 'text/css', text: await bundle('style.css') },
    '/icon.svg': { type: 'image/svg+xml', text: readFileSync(join(folder, 'icon.svg'), 'utf8') },
  };
}
