import { createInterface } from 'node:readline';
import type { CommandContext } from '../../system/command.ts';

/** Null without a terminal, and after an empty line, Ctrl-D or Ctrl-C. */
export async function ask({ stdin, stdout }: CommandContext, question: string): Promise<string | null> {
  if (stdin.isTTY !== true || stdout.isTTY !== true) return null;
  const terminal = createInterface({ input: stdin, output: stdout });
  try {
    const typed = await new Promise<string>((resolve) => {
      // After Ctrl-D or Ctrl-C, `question` never calls back.
      terminal.once('close', () => resolve(''));
      terminal.question(`\n${question} To cancel, press Enter: `, resolve);
    });
    return typed.trim() === '' ? null : typed.trim();
  } finally {
    terminal.close();
  }
}
