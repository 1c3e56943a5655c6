import { expect, test } from '@jest/globals';
import { Reading } from '../reading.ts';
import { field } from '../../support/model-api.ts';
import { eventually } from '../../support/system.ts';
import { readerIn } from './world.ts';

test('the guides on platform rules and client certificates work as written', async () => {
  const reader = await readerIn('docs-platform');
  const { shell } = reader;
  await shell.ask(`sed 's/replicas: 3/replicas: 1/' examples/orders.yaml | kubectl apply -f -`);
  await reader.ready(1);
  const pod = (path: string): Promise<string> => shell.ask(`kubectl get pod orders-shard-0-0 -o jsonpath='{${path}}'`);
  const uid = await pod('.metadata.uid');

  const rules = new Reading('platform rules');
  await shell.run(rules.next('inheritedMetadata'));
  await eventually(
    'all have the label',
    async () => (await reader.count('pods,pvc,secrets,sts,svc', 'quorate.io/cluster,!team')) === 0,
  );
  await shell.run(rules.next('from-vault'));
  await reader.ready(1);
  const own = `"$(kubectl get secret from-vault -o jsonpath='{.data.redis}' | base64 -d)"`;
  expect(await shell.ask(`kubectl quorate connect -a ${own} orders PING`)).toContain('PONG');
  expect(await pod('.metadata.uid')).toBe(uid);
  await shell.ask('kubectl create configmap company --from-literal=site=berlin');
  const spec = {
    env: [{ name: 'TZ', value: 'Europe/Berlin' }],
    volumes: [{ name: 'company', configMap: { name: 'company' } }],
    volumeMounts: [{ name: 'company', mountPath: '/etc/company' }],
  };
  await shell.ask(`kubectl patch stc orders --type=merge -p '${JSON.stringify({ spec: { podTemplate: { spec } } })}'`);
  await reader.ready(1);
  expect(await pod('.spec.containers[0].env[*].value')).toContain('Europe/Berlin');
  await shell.ask(`kubectl patch stc orders --type=merge -p '{"spec":{"service":{"ipFamilyPolicy":"PreferDualStack"}}}'`);
  await reader.ready(1);
  expect(await shell.ask(`kubectl get svc orders-members -o jsonpath='{.spec.ipFamilyPolicy}'`)).toContain('PreferDualStack');

  await shell.ask('cd');
  await shell.ask('openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=clients -keyout client-ca.key -out client-ca.crt');
  await shell.run(new Reading('client certificates').next('client-ca'));
  await reader.ready(1);
  expect(field(await reader.stc(), 'status.tls.clientCertificates')).toBe('Required');
  expect(await shell.ask('kubectl quorate status orders')).toContain('certificates Required');
  expect(await shell.ask('kubectl quorate connect orders PING')).toContain('PONG');
  expect(rules.unread).toEqual([]);
});
