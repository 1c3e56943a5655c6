/**
 * What a part gets from the caller's environment. Anything else could change its sample, as SERVER=redis would, or make it disrupt the
 * cluster in KUBECONFIG instead of its own.
 */

const BASICS = /^(PATH|HOME|USER|SHELL|LANG|TERM|TMPDIR|(LC|XDG)_.*)$/;
/** How tools reach their registries. */
const TOOLS = /^(GO|NPM_|PIP_|PYENV_|MAVEN_|JAVA_|MAMBA|CONDA|DOCKER_|KIND_)|PROXY|CERT|SSL|_CA_/i;
/** These say where things are, change no result, or show in the report. */
const OURS = /^(SUDO|DISK|WORKERS|RECORD|ONLY_FAILED|.*_SOURCE)$/;

export function environmentOfParts(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(env).filter(([name]) => [BASICS, TOOLS, OURS].some((pattern) => pattern.test(name))));
}
