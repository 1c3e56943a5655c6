/**
 * Sends the calls in `test/golden` to this cluster's API server. Its answers must match the recorded ones and those of the model. With
 * GOLDEN=record, they are recorded instead (`make e2e-record`).
 */
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { present } from '../../src/base/assert.ts';
import { ApiServerOfCluster } from '../support/golden/api-server.ts';
import { ModelServer } from '../support/golden/model-server.ts';
import { goldenAnswers, play, writeGoldenAnswers } from '../support/golden/play.ts';
import { callLists } from '../support/golden/steps.ts';
import { installOperator, kubectl, OPERATOR_NAMESPACE } from './support/kubernetes.ts';

const isRecording = process.env['GOLDEN'] === 'record';
const lists = callLists().map((list) => [list.name, list] as const);
let real: ApiServerOfCluster;
let model: ModelServer;

/** Scales the operator. The recorded calls need it stopped, because its own writes would change the answers. */
async function operators(count: number): Promise<void> {
  await kubectl('--namespace', OPERATOR_NAMESPACE, 'scale', 'deployment/quorate', `--replicas=${count}`);
  const condition = count === 0 ? '--for=delete' : '--for=condition=Ready';
  const selector = '--selector=app.kubernetes.io/component=operator';
  await kubectl('--namespace', OPERATOR_NAMESPACE, 'wait', 'pod', selector, condition, '--timeout=120s');
}

beforeAll(async () => {
  await installOperator();
  await operators(0);
  real = await ApiServerOfCluster.reach(present(process.env['KUBECONFIG'], 'KUBECONFIG names the cluster'));
  model = await ModelServer.start();
});

afterAll(async () => {
  model.stop();
  await real.close();
  await operators(1);
});

describe.each(lists)('%s', (name, list) => {
  test(isRecording ? 'is recorded' : "the API server's answers match the recorded ones", async () => {
    const answers = await play(real, list);
    if (isRecording) writeGoldenAnswers(name, answers);
    expect(answers).toEqual(goldenAnswers(name));
  });

  test('the model gives the same answers', async () => {
    expect(await play(model, list)).toEqual(goldenAnswers(name));
  });
});
