import { allowOnlyLoopback } from './loopback-only.ts';

allowOnlyLoopback((host) => {
  console.error(`the tests may not connect to ${host}`);
  process.exit(99);
});
