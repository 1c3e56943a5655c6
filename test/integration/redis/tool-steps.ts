/** The part of the comparison script about commands that monitoring tools and graphical browsers use. */
import { calls } from './script-language.ts';
import type { Step } from './script-language.ts';

export const toolSteps: readonly Step[] = [
  ...calls(`
    ACL
    ACL NOTHING
    ACL WHOAMI
    ACL WHOAMI x
    ACL USERS
    ACL LIST
    ACL GETUSER default
    ACL GETUSER nobody
    ACL CAT nothing
    ACL CAT a b
    ACL GENPASS 0
    ACL GENPASS x
    ACL GENPASS 4097
    ACL LOG RESET
    ACL LOG
    ACL LOG x
    ACL LOG 1 2
    ACL DRYRUN nobody GET a
    ACL DRYRUN default nothing
    ACL DRYRUN default GET
    ACL DRYRUN default GET a
    CONFIG GET slowlog-*
    CONFIG SET slowlog-log-slower-than x
    CONFIG SET slowlog-log-slower-than -2
    CONFIG SET slowlog-log-slower-than 0
    SLOWLOG RESET
    PING
    SLOWLOG GET
    SLOWLOG GET 1
    SLOWLOG GET -1
    SLOWLOG GET -2
    SLOWLOG GET x
    SLOWLOG GET 1 2
    SLOWLOG LEN
    SLOWLOG LEN x
    SLOWLOG HELP
    SLOWLOG
    SLOWLOG NOTHING
    CONFIG SET slowlog-log-slower-than 10000
    SLOWLOG RESET
    SLOWLOG LEN
    ROLE
    LOLWUT
    MODULE NOTHING
    LATENCY HISTOGRAM nothing
    LASTSAVE
    SAVE x
    BGSAVE x
    BGREWRITEAOF x
    SYNC x
    PSYNC
    REPLCONF x
    MIGRATE
    SET measured value
    MEMORY USAGE measured
    MEMORY USAGE measured SAMPLES 5
    MEMORY USAGE measured SAMPLES
    MEMORY USAGE measured FOO 1
    MEMORY USAGE missing
    MEMORY USAGE
    MEMORY DOCTOR
    MEMORY STATS
    MEMORY PURGE
    MEMORY HELP
    MEMORY NOTHING
    MEMORY
    DEL measured
    LATENCY LATEST
    LATENCY HISTORY command
    LATENCY RESET
    LATENCY DOCTOR
    LATENCY HELP
    LATENCY NOTHING
    MULTI
    MONITOR
    MEMORY USAGE missing
    EXEC
    MONITOR x
  `),
  ...calls(
    `
    SELECT 3
    SET binary "a\\n\\"\\u0001b"
    MONITOR
    RESET
    SELECT 3
    DEL binary
  `,
    'monitor',
  ),
];
