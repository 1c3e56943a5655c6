/** Tests changes of TLS (test/scenarios/tls.ts) on a real cluster. */
import { tls } from '../../scenarios/tls.ts';
import { KIND } from '../../e2e/support/kubernetes.ts';

tls(KIND);
