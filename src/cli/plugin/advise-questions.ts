/** Asks for the most important options, one after the other. An empty answer keeps the default. */
import { createInterface } from 'node:readline/promises';
import { InvalidArgumentError } from '@commander-js/extra-typings';
import type { Option } from '@commander-js/extra-typings';
import type { CommandContext } from '../../system/command.ts';

export interface Question {
  readonly option: Option;
  readonly text: string;
}

/** Returns the answers by the attribute name of their option. */
export async function ask(
  questions: readonly Question[],
  { stdin, stdout }: CommandContext,
): Promise<Readonly<Record<string, unknown>>> {
  const answers: Record<string, unknown> = {};
  const prompt = createInterface({ input: stdin, output: stdout });
  try {
    for (const { option, text } of questions) {
      for (;;) {
        const answer = (
          await prompt.question(`${text} [${option.defaultValueDescription ?? String(option.defaultValue)}]: `)
        ).trim();
        if (answer === '') break;
        try {
          answers[option.attributeName()] = option.parseArg?.<unknown>(answer, undefined);
          break;
        } catch (error) {
          if (!(error instanceof InvalidArgumentError)) throw error;
          stdout.write(`${error.message}\n`);
        }
      }
    }
  } finally {
    prompt.close();
  }
  stdout.write('\n');
  return answers;
}
