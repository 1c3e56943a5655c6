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

const inOperatorNamespace = (...words: readonly string[]): Promise<string> =>
  kubectl('--namespace', OPERATOR_NAMESPACE, ...words);

/** The recorded calls need the operator stopped, because its own writes would change the answers. */
async function stopOperator(): Promise<void> {
  await inOperatorNamespace('scale', 'deployment/quorate', '--replicas=0');
  await inOperatorNamespace('wait', 'pod', '--selector=app.kubernetes.io/component=operator', '--for=delete', '--timeout=120s');
}

/** It waits for the Deployment, because waiting for a pod fails while that has not been created yet. */
async function startOperator(): Promise<void> {
  await inOperatorNamespace('scale', 'deployment/quorate', '--replicas=1');
  await inOperatorNamespace('rollout', 'status', 'deployment/quorate', '--timeout=120s');
}

beforeAll(async () => {
  await installOperator();
  await stopOperator();
  real = await ApiServerOfCluster.reach(present(process.env['KUBECONFIG'], 'KUBECONFIG names the cluster'));
  model = await ModelServer.start();
});

afterAll(async () => {
  model.stop();
  await real.close();
  await startOperator();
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
