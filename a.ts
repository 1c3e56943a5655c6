import { MemoryBudget } from '/var/tmp/wt/speed/src/base/memory/budget.ts';
import { Claim } from '/var/tmp/wt/speed/src/base/memory/claims.ts';
import { sharesOf } from '/var/tmp/wt/speed/src/api/sizing.ts';
import { Admission } from '/var/tmp/wt/speed/src/member/writes/admission.ts';
import { SharedMessages } from '/var/tmp/wt/speed/src/redis/sessions/shared-messages.ts';
const M = 2 ** 20;
function mk(fill) {
  let now = 0,
    q = [];
  const clock = {
    monotonicMs: () => now,
    schedule: (ms, f) => {
      q.push([now + ms, f]);
      return () => {};
    },
  };
  const b = new MemoryBudget(sharesOf(512 * M), clock);
  b.dataBytes = b.dataBytesMax * fill;
  b.set('log', 16 * M);
  return {
    b,
    now: () => now,
    run(ms) {
      for (const e = now + ms; now < e;) {
        now += 2;
        const d = q;
        q = [];
        for (const x of d) x[0] <= now ? x[1]() : q.push(x);
      }
    },
  };
}
for (const m of [512, 1024, 2048, 8192]) {
  const s = sharesOf(m * M);
  console.log(m, s.dataBytesMax / M, s.poolBytes / M);
}
{
  const { b } = mk(0.98);
  b.set('log', 16 * M);
  for (let c = 0; c < 5; c++) {
    const s = new SharedMessages();
    let u = 0;
    for (let i = 0; i < 960; i++) {
      s.add(65536, 50);
      u += 65536;
    }
    b.add('replies', s.countOf(u));
  }
  console.log('shared: real 300, counted', b.bytesOf('replies') / M);
  let n = 0;
  b.set('copies', 300 * M - b.bytesOf('replies'));
  b.holders.addClients(() => [
    {
      bytes: 1.3 * M,
      end() {
        n++;
      },
    },
  ]);
  b.holders.relieve();
  console.log('urgent', b.holders.isUrgent, 'ended', n);
}
for (const k of [1200, 1300, 1400]) {
  const { b, run } = mk(0.98);
  const a = new Admission(65536, 64 * M, b);
  const set = new Set();
  let idle = 0,
    w = 0;
  for (let i = 0; i < 100 + k; i++) {
    b.add('connections', 10240);
    const h = {
      bytes: 10240,
      end() {
        set.delete(h);
        b.add('connections', -10240);
        i < 100 ? idle++ : w++;
      },
    };
    set.add(h);
  }
  b.holders.addClients(() => set);
  for (let i = 0; i < k; i++) {
    a.enter(60000);
    if (b.holders.isUrgent) b.holders.relieve();
  }
  console.log('inflight', k, 'idle ended', idle, 'writers ended', w);
}
for (const [fill, big] of [
  [0.98, 16],
  [0, 50],
]) {
  const { b, run, now } = mk(fill);
  b.claims.grow(new Claim(3, () => {}), big * M);
  const c = new Claim(3, () => console.log(' 100KB verdict', c.verdict, now()));
  console.log(fill, big, 'free', b.freeBytes / M, b.claims.grow(c, 100000));
  b.claims.run(512 * 1024, async () => {}).then((r) => console.log(' s3', r));
  run(11000);
}
