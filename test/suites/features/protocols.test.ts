/** Tests StorageClusters with each protocol (test/scenarios/protocols.ts) on a real cluster. */
import { protocols } from '../../scenarios/protocols.ts';
import { KIND } from '../../e2e/support/kubernetes.ts';

protocols(KIND);
