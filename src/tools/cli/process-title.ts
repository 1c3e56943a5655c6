/** Every user of a machine can read the command line of a process, so passwords are removed from it (rule S19). */

const PASSWORD_OPTIONS = ['--requirepass', '--password', '-a'];
/** It is never longer than a password, because the title has only the room of the original command line. */
const HIDDEN = '*';

export function withoutPasswords(words: readonly string[]): readonly string[] {
  return words.map((word, at) => {
    if (word !== '' && PASSWORD_OPTIONS.includes(words[at - 1] ?? '')) return HIDDEN;
    const prefix = PASSWORD_OPTIONS.map((option) => (option.startsWith('--') ? `${option}=` : option)).find(
      (each) => word.startsWith(each) && word !== each,
    );
    return prefix === undefined ? word.replace(/(rediss?:\/\/).+@/is, `$1${HIDDEN}@`) : prefix + HIDDEN;
  });
}

export function hidePasswords(): void {
  const words = [process.argv0, ...process.execArgv, ...process.argv.slice(1)];
  const shown = withoutPasswords(words).join(' ');
  if (shown !== words.join(' ')) process.title = shown;
}
