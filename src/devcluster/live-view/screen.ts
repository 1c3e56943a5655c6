/**
 * Fits the live view into a terminal of any size. If there is not enough room, the most important parts are kept: first the
 * headline and the members, then writes, plan, conditions, suggestions and events.
 */
import { clipped, widthOf } from '../../tools/inspect/view/layout.ts';
import type { Line } from '../../tools/inspect/view/layout.ts';
import { duration } from '../../tools/inspect/view/time.ts';
import { memberLines } from './members-section.ts';
import type { Scene } from './scene.ts';
import {
  conditionLines,
  eventLines,
  headline,
  planLines,
  secondsText,
  startLines,
  suggestionLines,
  writeLines,
} from './sections.ts';

export interface Size {
  readonly columns: number;
  readonly rows: number;
}

/** Width of the labels on the left. */
const LABEL_WIDTH = 12;
const MARGIN: Line = [{ text: ' ' }];

interface Section {
  /** Shown to the left of the first line. Null for a table, which needs no label. */
  readonly label: string | null;
  readonly lines: readonly Line[];
  /** Minimum number of lines. Every section gets its minimum before any section gets more. */
  readonly linesMin: number;
  /** Maximum number of lines, even on a large terminal. */
  readonly linesMax: number;
  /** Sections with a lower rank get lines first. */
  readonly rank: number;
}

export function screen(scene: Scene, size: Size): readonly Line[] {
  const head = headerLine(scene, size.columns);
  const foot: Line = [{ text: ` ${scene.keys}`, meaning: 'faint' }];
  const notes = scene.notes.map((text): Line => [{ text: ` ${text}`, meaning: 'warning' }]);
  const fixed = [head, ...notes];
  const room = size.rows - fixed.length - 1;
  const body = fitSections(sectionsOf(scene, size.columns), room);
  const blank = Array.from({ length: Math.max(0, room - body.length) }, (): Line => []);
  return [...fixed, ...body, ...blank, foot].slice(0, size.rows).map((line) => clipped(line, size.columns));
}

/** Returns the headline, with the uptime on the right. */
function headerLine(scene: Scene, columns: number): Line {
  const right = isStarting(scene) ? secondsText(scene.elapsedMs) : `up ${duration(scene.elapsedMs)}`;
  const left = [...MARGIN, ...headline(scene, columns - right.length - 4)];
  const space = columns - widthOf(left) - right.length - 1;
  return space < 2 ? left : [...left, { text: ' '.repeat(space) }, { text: right, meaning: 'faint' }];
}

function isStarting({ steps }: Scene): boolean {
  return steps.some(({ state }) => state !== 'done');
}

function sectionsOf(scene: Scene, columns: number): readonly Section[] {
  const width = columns - MARGIN.length - LABEL_WIDTH;
  const sections: Section[] = [];
  if (isStarting(scene)) {
    sections.push({ label: null, lines: startLines(scene.steps, scene.elapsedMs), linesMin: 99, linesMax: 99, rank: 0 });
  }
  if (scene.members.length > 0) {
    const lines = memberLines(scene, columns - MARGIN.length);
    sections.push({ label: null, lines, linesMin: 99, linesMax: 99, rank: 1 });
  }
  if (scene.cluster === null) return isStarting(scene) ? sections : [...sections, ...sectionsWithoutCluster(scene)];
  if (scene.writes !== null && scene.writes.sinceLastMs !== null) {
    const lines = writeLines(scene.writes, scene.elapsedMs, width);
    sections.push({ label: 'writes', lines, linesMin: 2, linesMax: 3, rank: 2 });
  }
  sections.push({ label: 'plan', lines: planLines(scene), linesMin: 1, linesMax: 9, rank: 3 });
  // All conditions are unknown until the operator writes its first status.
  if (scene.cluster.observedAt !== null)
    sections.push({ label: 'conditions', lines: conditionLines(scene.cluster.conditions), linesMin: 1, linesMax: 5, rank: 4 });
  sections.push({ label: 'events', lines: eventLines(scene.events, scene.wallMs), linesMin: 1, linesMax: 8, rank: 6 });
  if (scene.consoleLink !== undefined)
    sections.push({ label: 'console', lines: [[{ text: scene.consoleLink }]], linesMin: 1, linesMax: 1, rank: 5 });
  if (!isStarting(scene)) {
    sections.push({ label: 'try', lines: suggestionLines(scene), linesMin: 1, linesMax: 12, rank: 5 });
  }
  return sections;
}

/** Shown after the StorageCluster was deleted: its last events, and how to create it again. */
function sectionsWithoutCluster(scene: Scene): readonly Section[] {
  const text = 'Deleted. Create it with spec.adoptClusterId to reuse the volumes.';
  return [
    { label: 'cluster', lines: [[{ text, meaning: 'warning' }]], linesMin: 1, linesMax: 1, rank: 2 },
    { label: 'events', lines: eventLines(scene.events, scene.wallMs), linesMin: 1, linesMax: 8, rank: 6 },
    { label: 'try', lines: suggestionLines(scene), linesMin: 1, linesMax: 12, rank: 5 },
  ];
}

/**
 * Distributes the available lines by rank. Each section first gets its minimum. If there is room, sections are then separated
 * by empty lines, and the remaining lines are distributed.
 */
function fitSections(sections: readonly Section[], room: number): readonly Line[] {
  const byRank = [...sections].sort((left, right) => left.rank - right.rank);
  const given = new Map<Section, number>();
  let left = room;
  const give = (section: Section, wanted: number): void => {
    const had = given.get(section) ?? 0;
    const more = Math.min(left, Math.max(0, Math.min(wanted, section.linesMax, section.lines.length) - had));
    given.set(section, had + more);
    left -= more;
  };
  for (const section of byRank) give(section, section.linesMin);
  const shown = sections.filter((section) => (given.get(section) ?? 0) > 0);
  const hasBlankLines = left >= shown.length;
  if (hasBlankLines) left -= shown.length;
  for (const section of byRank) give(section, section.linesMax);
  return shown.flatMap((section) => [...(hasBlankLines ? [[]] : []), ...layOut(section, given.get(section) ?? 0)]);
}

function layOut({ label, lines }: Section, count: number): readonly Line[] {
  const kept = lines.slice(0, count);
  if (label === null) return kept.map((line) => [...MARGIN, ...line]);
  return kept.map((line, at) => [...MARGIN, { text: (at === 0 ? label : '').padEnd(LABEL_WIDTH), meaning: 'faint' }, ...line]);
}
