/** The manifests that are derived from a CustomResourceDefinition. */
import { dump } from 'js-yaml';
import type { JsonObject } from '../../src/api/custom-resource-definition.ts';

const yamlHeader = '# Generated from src/api by `make generate`; changes belong there.\n';

/** The manifest in crds/, and the chart's copy. */
export function definitionFiles(
  definition: JsonObject,
  plural: string,
  template = `crd-${plural}`,
): readonly (readonly [path: string, content: string])[] {
  return [
    [`crds/quorate.io_${plural}.yaml`, yamlHeader + toYaml(definition)],
    [`charts/quorate/templates/${template}.yaml`, chartTemplate(definition)],
  ];
}

function toYaml(value: unknown): string {
  return dump(value, { lineWidth: 130, noRefs: true });
}

/**
 * The CRD is a template, because Helm never upgrades a `crds/` folder. It is kept when the chart is uninstalled, because deleting
 * it would delete all StorageClusters.
 */
function chartTemplate(definition: JsonObject): string {
  const metadata = '  {{- include "quorate.metadata" (list $ dict (dict "helm.sh/resource-policy" "keep")) | nindent 2 }}';
  const text = toYaml(definition).replace(/^spec:$/m, (line) => `${metadata}\n${line}`);
  return `{{- if .Values.crds.install }}\n${yamlHeader}${text}{{- end }}\n`;
}
