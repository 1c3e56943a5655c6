/** `quorate link`: the program of the pod that connects a cluster with its other site. */
import { readFileSync } from 'node:fs';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { variableOf } from '../../../api/settings.ts';
import { LINK_PATHS, ordersRequest } from '../../../api/site-calls.ts';
import { LINK_PORT } from '../../../api/constants.ts';
import { KEY_CHARACTERS_MIN } from '../../../backup/archive/sealed-store.ts';
import { ArchivePeer } from '../../../backup/sites/archive-peer.ts';
import { Link } from '../../../backup/sites/link.ts';
import type { SiteMember } from '../../../backup/sites/own-shard.ts';
import { OwnSite } from '../../../backup/sites/own-site.ts';
import { ALL_ADDRESSES } from '../../../base/address-book.ts';
import { showScratchFiles } from '../../../replication/log/scratch-pages.ts';
import { systemClock } from '../../../system/clock.ts';
import { UsageError } from '../../../system/command.ts';
import type { CommandContext } from '../../../system/command.ts';
import { systemRandom } from '../../../system/random.ts';
import { addressesFrom } from '../address-book-file.ts';
import { parseAddress, readToken } from '../option-values.ts';
import { openLog, stopOnSignal } from '../process.ts';
import { CA_FILE, memberAt, PORT, PORT_NUMBER, TOKEN_FILE } from './member-options.ts';
import { openArchive, storageCommand } from './archive-options.ts';

export function addLinkCommand(program: CommandUnknownOpts, context: CommandContext): void {
  storageCommand(program, 'link', ['<SOURCE>', 'the other site: HOST:PORT of its link with --key-file, or else its archive'])
    .description('connect a cluster with its other site; the operator runs this, and gives it orders')
    .requiredOption('--site <NAME>', 'name of this site')
    .requiredOption('--address <HOST:PORT...>', 'HTTP addresses of all members of shard 0')
    .option('--key-file <FILE>', 'file with the key that both sites share')
    .option('--link-port <PORT>', 'with --key-file: port for the other site', PORT_NUMBER, LINK_PORT)
    .addOption(TOKEN_FILE)
    .addOption(CA_FILE)
    .addOption(PORT)
    .action(async (source, options) => {
      const { site, keyFile, tokenFile, port } = options;
      if (port === undefined) throw new UsageError('link needs --port, on which the operator gives its orders');
      const [{ DirectPeer, serveOtherSite }, { serveOperator }] = await Promise.all([
        import('../../../backup/sites/direct-peer.ts'),
        import('../../../backup/archive/server.ts'),
      ]);
      showScratchFiles();
      const [log, addresses] = [openLog('info').child({ role: 'link' }), addressesFrom(context.env)];
      const host = context.env[variableOf('host')] ?? ALL_ADDRESSES;
      const key = keyFile === undefined ? null : (): string => readKey(keyFile);
      const peer = key
        ? new DirectPeer(() => addresses(parseAddress(source)), key)
        : new ArchivePeer(await openArchive(source, options, context), systemClock);
      const member = (address: string): SiteMember => memberAt(address, options, context);
      const own = new OwnSite(options.address.map(member), systemClock, member);
      const link = new Link({ site, own, peer, clock: systemClock, random: systemRandom, log });
      const task = {
        path: LINK_PATHS.report,
        isReady: () => true,
        answer: (body: unknown) => {
          const { orders, shards, members, scratchBytes = Infinity } = ordersRequest.parse(body);
          own.scratchBytes = scratchBytes;
          return link.report(orders, shards, members);
        },
      };
      const servers = [
        await serveOperator(task, () => readToken(tokenFile), addresses({ host, port })),
        ...(key ? [await serveOtherSite(link, own, key, addresses({ host, port: options.linkPort }))] : []),
      ];
      const aborter = new AbortController();
      void link.run(aborter.signal);
      // Any step may be interrupted, so there is nothing to wait for.
      await stopOnSignal(async () => {
        aborter.abort();
        for (const server of servers) server.close().closeAllConnections();
      }, log).stopped;
    });
}

function readKey(file: string): string {
  const key = readFileSync(file, 'latin1').trim();
  if (key.length >= KEY_CHARACTERS_MIN) return key;
  throw new Error(
    `the entry "key" in spec.sites.keySecret must have at least ${KEY_CHARACTERS_MIN} characters (got ${key.length})`,
  );
}
