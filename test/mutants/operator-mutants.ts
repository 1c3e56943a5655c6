/** The operator's bugs listed in README.md, in the same form as those in mutants.ts. */
import type { Edit, Mutant } from './mutants.ts';

const conditions = 'src/operator/status/conditions.ts';
const derive = 'src/operator/status/derive.ts';
const execute = 'src/operator/execute/execute.ts';
const executeVolumes = 'src/operator/execute/volumes.ts';
const facts = 'src/operator/plan/facts.ts';
const initialMembers = 'src/operator/plan/members/initial-members.ts';
const bootstrap = 'src/operator/plan/members/bootstrap.ts';
const heardNodes = 'src/operator/observe/nodes.ts';
const observedVolumes = 'src/operator/observe/volumes.ts';
const replacing = 'src/operator/plan/members/replacing.ts';
const restoreInPlace = 'src/operator/plan/backups/restore-in-place.ts';
const rolling = 'src/operator/plan/rollout/rolling.ts';
const scaling = 'src/operator/plan/members/scaling.ts';
const sites = 'src/backup/sites/decide.ts';

function one(id: string, file: string, find: string, replace: string): Mutant {
  return { id, edits: [{ file, find, replace }] };
}

/**
 * Normally, the operator waits until a configuration is committed before it does anything else. That would hide bugs in code that
 * reads the uncommitted configuration.
 */
const UNCOMMITTED_IS_SETTLED: Edit = {
  file: facts,
  find: 'return configuration.index === committedConfiguration.index && recorded?.index === committedConfiguration.index;',
  replace: 'return configuration.index >= committedConfiguration.index && recorded?.index === committedConfiguration.index;',
};

export const OPERATOR_MUTANTS: readonly Mutant[] = [
  {
    id: 'O01',
    edits: [
      {
        file: scaling,
        find: 'const listed = leader.replication.committedConfiguration.members.find((member) => member.name === name);',
        replace: 'const listed = leader.replication.configuration.members.find((member) => member.name === name);',
      },
      UNCOMMITTED_IS_SETTLED,
    ],
  },
  {
    id: 'O02',
    edits: [
      {
        file: heardNodes,
        find: "if (!status.confirmed || replication === null || replication.role !== 'leader' || !replication.settled) return null;",
        replace: "if (replication === null || replication.role !== 'leader') return null;",
      },
      { file: heardNodes, find: '{ token, signal, confirm: true }', replace: '{ token, signal }' },
    ],
  },
  one(
    'O03',
    scaling,
    'const next = listed === undefined ? planShrink(facts, name, victim) : planRemoval(facts, leader, listed);',
    'const next = listed === undefined || listed.id !== leader.member.id ? planShrink(facts, name, victim) : planRemoval(facts, leader, listed);',
  ),
  one(
    'O04',
    'src/operator/render/stateful-set.ts',
    "{ whenScaled: 'Retain', whenDeleted: 'Retain' }",
    "{ whenScaled: 'Delete', whenDeleted: 'Retain' }",
  ),
  one(
    'O05',
    executeVolumes,
    'return api.delete(CLAIMS, key, { preconditions: { uid: step.uid }, signal });',
    'return api.delete(CLAIMS, key, { signal });',
  ),
  one(
    'O06',
    replacing,
    'if (members.some((listed) => listed.name === name) || ordinal >= facts.target) return null;',
    'if ((members.some((listed) => listed.name === name) && !facts.replaceRequested.size) || ordinal >= facts.target) return null;',
  ),
  {
    id: 'O07',
    edits: [
      {
        file: facts,
        find: 'const expectedClusterId = identity?.clusterId ?? shard.clusterId;',
        replace:
          'const expectedClusterId = identity?.clusterId ?? shard.adoptClusterId ?? observation.members.find(({ claim }) => claim?.clusterId)?.claim?.clusterId ?? shard.clusterId;',
      },
      {
        file: facts,
        find: 'const expected = identity?.clusterId ?? shard.clusterId;',
        replace:
          'const expected = identity?.clusterId ?? shard.adoptClusterId ?? members.find(({ claim }) => claim?.clusterId)?.claim?.clusterId ?? shard.clusterId;',
      },
    ],
  },
  {
    id: 'O08',
    edits: [
      { file: bootstrap, find: 'if (hasExistingData(facts)) return planRebuild(facts);', replace: '' },
      {
        file: bootstrap,
        find: "status !== null && status.state === 'awaiting-membership' && member",
        replace: 'status !== null && member',
      },
    ],
  },
  {
    id: 'O09',
    edits: [
      {
        file: bootstrap,
        find: `...initialMembers.map(({ name }): Step => ({
        type: 'bootstrap-node',
        member: name,
        ...record,
        protocol: protocolInUse(facts),
        featureLevel: initialFeatureLevel(facts),
        because: 'the initial members are recorded',
      })),`,
        replace: '',
      },
      {
        file: bootstrap,
        find: `    steps: [
      {
        type: 'record-bootstrap',
        ...record,`,
        replace: `    steps: [
      ...initialMembers.map(({ name }): Step => ({ type: 'bootstrap-node', member: name, ...record, because: 'early' })),
      {
        type: 'record-bootstrap',
        ...record,`,
      },
    ],
  },
  one('O10', initialMembers, 'if (left < quorumOf(bootstrap.members.length)) {', 'if (left < 1) {'),
  one(
    'O11',
    'src/operator/plan/shared/children.ts',
    'if (wanted > replicas) {',
    'if (wanted > replicas && (facts.leader !== null || facts.configuration === null)) {',
  ),
  one(
    'O12',
    scaling,
    'const message = `${name} must be removed, but no leader has a quorum.`;',
    'if (facts.configuration !== null) return { ...planShrink(facts, name, victim), activity };\n    const message = `${name} must be removed, but no leader has a quorum.`;',
  ),
  one(
    'O13',
    facts,
    'return facts.caughtUp.size - (facts.caughtUp.has(id) ? 1 : 0);',
    'return facts.caughtUp.size + (facts.caughtUp.has(id) ? 0 : 1);',
  ),
  one(
    'O14',
    facts,
    'return answerOf(member)?.memberId === id && (id === leader.member.id || caughtUp.has(id));',
    'return answerOf(member)?.memberId === id && (id === leader.member.id || caughtUp.size >= 0);',
  ),
  one(
    'O15',
    rolling,
    'const isSettled = isFullyScaled(facts) &&',
    'const isSettled = (isFullyScaled(facts) || facts.target > 0) &&',
  ),
  one('O16', rolling, 'const followers = next.filter(({ name }) => name !== leader.member.name);', 'const followers = next;'),
  one(
    'O17',
    'src/system/kubernetes/client.ts',
    '      deleteOptions: { preconditions },\n',
    '      deleteOptions: preconditions.uid.length > 0 ? {} : { preconditions },\n',
  ),
  one(
    'O18',
    'src/operator/plan/rollout/broken-pods.ts',
    '} else if (outdated.includes(member)) {',
    '} else if (outdated.includes(member) && facts.caughtUp.size > facts.target / 2) {',
  ),
  one(
    'O19',
    observedVolumes,
    'const isOut = ({ spec }: Node): boolean => spec?.taints?.some(({ key }) => key === OUT_OF_SERVICE_TAINT) === true;',
    "const isOut = ({ spec }: Node): boolean => spec?.taints?.some(({ key }) => key === OUT_OF_SERVICE_TAINT || key === 'node.kubernetes.io/unreachable') === true;",
  ),
  {
    id: 'O20',
    edits: [
      {
        file: 'src/operator/plan/members/joining.ts',
        find: 'if (listed !== undefined) return listed.id === status.memberId ? planPromotion(facts, leader, member) : NOTHING;',
        replace: 'if (listed !== undefined && listed.id === status.memberId) return planPromotion(facts, leader, member);',
      },
      {
        file: 'src/operator/plan/members/joining.ts',
        find: 'if (member === null || isVoter(leader, member.name)) continue;',
        replace:
          'if (member === null || leader.replication.committedConfiguration.members.some(({ id, role }) => role === "voter" && id === answerOf(member)?.memberId)) continue;',
      },
      { file: 'src/operator/plan/plan.ts', find: '    planDeadMembers(facts, nowMs),\n', replace: '' },
      {
        file: 'src/operator/plan/plan.ts',
        find: '    inTurn(facts, planScaleIn(facts)),\n',
        replace: '    planDeadMembers(facts, nowMs),\n    inTurn(facts, planScaleIn(facts)),\n',
      },
    ],
  },
  one(
    'O21',
    conditions,
    'if (member === null || voter === undefined || !takesPart(member)) return false;\n  return member.pod?.ready',
    "if (member?.node.kind === 'silent') return facts.shard.status.members?.find((known) => known.name === name)?.ready === true;\n  if (member === null || voter === undefined || !takesPart(member)) return false;\n  return member.pod?.ready",
  ),
  one(
    'O22',
    derive,
    'return ageMs >= 0 && ageMs < OBSERVED_AT_REFRESH_MS;',
    'return ageMs >= 0 && ageMs < OBSERVED_AT_REFRESH_MS / 1_000;',
  ),
  {
    id: 'O23',
    edits: [
      {
        file: 'src/operator/main.ts',
        find: 'await this.#reconciler.reconcile({ namespace, name }, signal);',
        replace: 'await this.#reconciler.reconcile({ namespace, name }, new AbortController().signal ?? signal);',
      },
      // This second guard would refuse the writes of that pass.
      {
        file: 'src/operator/main.ts',
        find: 'new WritesInFlight(clock, () => this.isLeader)',
        replace: 'new WritesInFlight(clock, () => true)',
      },
    ],
  },
  one(
    'O24',
    execute,
    'const request = { change: changeOf(step), expectedIndex: step.expectedIndex, ...override };',
    'const request = { change: changeOf(step), ...override } as never;',
  ),
  one(
    'O25',
    'src/operator/plan/members/joining.ts',
    'if (!belongsTo(identity, status)) return NOTHING;',
    'if (!belongsTo(identity, status) || status.memberId.length > 0) return NOTHING;',
  ),
  one('O26', restoreInPlace, 'if (confirm !== expected)', 'if (confirm === undefined)'),
  one('O27', restoreInPlace, 'if (backups.some(({ uid }) => uid === finalBackupUid))', 'if (frozenTerms.ok)'),
  one(
    'O28',
    sites,
    'if (isWanted && usedShards(states).every((number) => isHandedHere(states.get(number))))',
    "if (isWanted && wants === 'switchover')",
  ),
  one('O29', sites, '|| orders?.mayDiscard === true;', '|| orders !== null;'),
  one('O30', 'src/backup/archive/verifier.ts', 'if (fromMs > endMs) gaps.push(', 'if (fromMs > endMs + 60_000) gaps.push('),
  one(
    'O31',
    'src/operator/status/archive.ts',
    'if (repetition !== null && repetition.lastClusterId',
    'if (repetition === undefined && repetition.lastClusterId',
  ),
  one('O32', 'src/operator/render/running-template.ts', 'if (number > 0 ||', 'if (number >= 0 ||'),
  one('O33', 'src/operator/plan/volumes/volume-size.ts', '?? smallest, restored]', '?? smallest]'),
  one(
    'O34',
    'src/operator/plan/members/intact-copies.ts',
    'return facts.caughtUp.has(id) && damageOf(member) === null;',
    'return true;',
  ),
];
