import type { ClusterView } from '../../inspect/view/cluster-view.ts';
import { bytesText } from '../../inspect/view/bytes.ts';
import { Badge, Card, Facts, Notes, Time } from './parts.tsx';

export function Sites({ sites }: { readonly sites: NonNullable<ClusterView['sites']> }) {
  const { role = 'Unknown', state, since, message, lagSeconds, lagBytes, completeThrough, lostAfter } = sites;
  const facts = {
    Role: <Badge text={role} />,
    State: <Badge text={state} />,
    Since: <Time at={since} />,
    'Lag of the standby': lagSeconds && `up to ${lagSeconds} s${lagBytes ? `, ${bytesText(lagBytes)}` : ''}`,
    ...(completeThrough && { 'Has all writes until': completeThrough }),
    ...(lostAfter && { 'The promotion may have lost writes after': lostAfter }),
  };
  return (
    <Card title="Sites" hint="Only the primary takes writes">
      <Notes notes={message === undefined ? [] : [message]} />
      <Facts facts={facts} />
    </Card>
  );
}
