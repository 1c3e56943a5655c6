import type { BackupStatus } from '../../../api/backup.ts';
import { bytesText } from '../../inspect/view/bytes.ts';
import type { ClusterView } from '../../inspect/view/cluster-view.ts';
import { drillText, restoreInPlaceText } from '../../inspect/view/restore-text.ts';
import { countText } from '../../inspect/view/time.ts';
import type { BackupRow, ScheduleRow, Views } from '../views.ts';
import { Badge, Card, Empty, Facts, Failed, Loaded, Notes, Table, Time } from './parts.tsx';
import type { Column } from './parts.tsx';
import { REFRESH_MS, useQuery } from './use-query.ts';
import type { Place } from './use-query.ts';

function Name({ name, conditions }: Pick<BackupStatus, 'conditions'> & { readonly name: string }) {
  return (
    <>
      <b>{name}</b>
      <small>{conditions?.find(({ type, status }) => type === 'Ready' && status !== 'True')?.message}</small>
    </>
  );
}

const BACKUP_COLUMNS: readonly Column<BackupRow>[] = [
  ['Name', Name],
  ['Phase', ({ phase = 'Pending' }) => <Badge text={phase} />],
  ['Data as of', ({ time }) => time],
  ['Kept', ({ kept }) => (kept === true ? 'until released' : null)],
  ['Verified', ({ verifiedTime }) => <Time at={verifiedTime} />],
  ['Keys', ({ keys }) => (keys === undefined ? null : countText(keys)), 'number'],
  ['Size', ({ bytes }) => (bytes === undefined ? null : bytesText(bytes)), 'number'],
  ['Uploaded', ({ uploadedBytes }) => (uploadedBytes === undefined ? null : bytesText(uploadedBytes)), 'number'],
];

const SCHEDULE_COLUMNS: readonly Column<ScheduleRow>[] = [
  ['Name', Name],
  [
    'Schedule',
    ({ schedule, timeZone }) => (
      <>
        <code>{schedule}</code> {timeZone}
      </>
    ),
  ],
  ['Last success', ({ lastSuccessfulTime }) => <Time at={lastSuccessfulTime} />],
  ['Next', ({ suspend, nextScheduleTime }) => (suspend ? <Badge text="Suspended" /> : <Time at={nextScheduleTime} />)],
];

export function Backups({ place, cluster }: { readonly place: Place; readonly cluster: ClusterView }) {
  return (
    <Loaded query={useQuery('backups', place, REFRESH_MS.slow)}>
      {({ archive, backups, schedules }) => (
        <>
          <Archive archive={archive} cluster={cluster} />
          <Card title="Backups" hint="A backup is completed once it has been restored and compared">
            {backups.ok ? (
              <Table rows={backups.value} columns={BACKUP_COLUMNS}>
                <Empty
                  title="No named backups"
                  text="With `spec.backup`, the archiver takes backups by itself. Create a `Backup` for one with a name."
                />
              </Table>
            ) : (
              <Failed status={403} message={backups.reason} />
            )}
          </Card>
          <Card title="Schedules">
            {schedules.ok ? (
              <Table rows={schedules.value} columns={SCHEDULE_COLUMNS}>
                <Empty title="No schedules" text="Create a `ScheduledBackup` to take backups regularly." />
              </Table>
            ) : (
              <Failed status={403} message={schedules.reason} />
            )}
          </Card>
        </>
      )}
    </Loaded>
  );
}

function gapText({ from = '?', to }: { readonly from?: string | undefined; readonly to?: string | undefined }): string {
  return `You can't restore to a time ${to === undefined ? `after ${from}, until the next backup ends` : `between ${from} and ${to}`}.`;
}

function Archive({ archive, cluster }: Pick<Views['backups'], 'archive'> & { readonly cluster: ClusterView }) {
  const { stale: isStale, restoreDrill, restoreInPlace } = cluster;
  if (archive === undefined) return <Notes notes={['This cluster reports no archive. Set `spec.backup` to back it up.']} />;
  const facts = {
    Archive: <Badge text={isStale ? 'Unknown' : archive.state} />,
    'Recoverable from': archive.earliestRecoverableTime,
    'Recoverable until': archive.latestRecoverableTime,
    'Last backup': <Time at={archive.lastBackupTime} />,
    'Last verified': <Time at={archive.lastVerifiedTime} />,
    ...(restoreDrill && { 'Restore drill': drillText(restoreDrill) }),
    ...(restoreInPlace && { 'Restore in place': restoreInPlaceText(restoreInPlace) }),
  };
  return (
    <>
      {archive.state !== 'Archiving' && archive.message && <Notes notes={[archive.message]} />}
      <Facts facts={facts} />
      <Notes notes={[...(archive.warning === undefined ? [] : [archive.warning]), ...(archive.gaps ?? []).map(gapText)]} />
    </>
  );
}
