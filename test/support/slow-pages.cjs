// With `--require`, a member's reads and blocking writes of pages take the milliseconds in the file DATA_FOLDER.delay, if that exists.
// Unlike test/support/slow-disk, this needs no root.
const fs = require('node:fs');

const sleeper = new Int32Array(new SharedArrayBuffer(4));
const configuration = process.argv[process.argv.indexOf('--config') + 1];
const delayFile = `${JSON.parse(fs.readFileSync(configuration, 'utf8')).dataFolder}.delay`;

for (const name of ['read', 'readSync', 'writeSync']) {
  const call = fs[name];
  const slowCall = (...words) => {
    const [, , , , position, callback] = words;
    const ms = typeof position === 'number' && fs.existsSync(delayFile) ? Number(fs.readFileSync(delayFile, 'utf8')) : 0;
    // A caller that ignores the result waits for its buffer with the thread blocked (src/replication/log/parallel-reads.ts).
    if (ms > 0 && callback?.length > 0) return void setTimeout(() => call(...words), ms);
    if (ms > 0) Atomics.wait(sleeper, 0, 0, ms);
    return call(...words);
  };
  fs[name] = Object.defineProperties(slowCall, Object.getOwnPropertyDescriptors(call));
}
