// The packages whose code is in the bundles. They are installed only to build, so their licences must travel with the program.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** @param inputs the paths of the bundled files, relative to `root` */
export function bundledPackages(root, inputs) {
  const folders = new Set(inputs.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []));
  const packages = [...folders].map((folder) => {
    const read = (name) => readFileSync(join(root, folder, name), 'utf8');
    const { name, version, license = 'NOASSERTION', author } = JSON.parse(read('package.json'));
    const texts = readdirSync(join(root, folder)).filter((file) => /^(licen[cs]e|notice|copying)/i.test(file));
    const fallback = `Licensed under ${license}. Author: ${author?.name ?? author ?? 'see the package'}.`;
    return { name, version, license, notice: texts.map(read).join('\n').trim() || fallback };
  });
  const unique = new Map(packages.map((each) => [`${each.name} ${each.version}`, each]));
  return [...unique.keys()].sort().map((key) => unique.get(key));
}

export function noticesText(packages) {
  const sections = packages.map(({ name, version, license, notice }) => `${name} ${version} (${license})\n\n${notice}\n`);
  return ['Quorate contains code of the following packages.\n', ...sections].join(`\n${'-'.repeat(80)}\n\n`);
}

/** A software bill of materials in the format SPDX 2.3. */
export function spdxDocument(product, packages) {
  const described = [product, ...packages].map(({ name, version, license }, index) => ({
    SPDXID: `SPDXRef-Package-${index}`,
    name,
    versionInfo: version,
    licenseDeclared: license,
    downloadLocation: 'NOASSERTION',
    filesAnalyzed: false,
    externalRefs: [
      {
        referenceCategory: 'PACKAGE-MANAGER',
        referenceType: 'purl',
        referenceLocator: `pkg:${index === 0 ? 'generic' : 'npm'}/${name.replace('@', '%40')}@${version}`,
      },
    ],
  }));
  const [{ SPDXID: root }, ...contained] = described;
  return {
    spdxVersion: 'SPDX-2.3',
    dataLicense: 'CC0-1.0',
    SPDXID: 'SPDXRef-DOCUMENT',
    name: `${product.name}@${product.version}`,
    documentNamespace: `https://quorate.io/spdx/${crypto.randomUUID()}`,
    creationInfo: { created: new Date().toISOString().replace(/\.\d+Z$/, 'Z'), creators: [`Tool: quorate-${product.version}`] },
    documentDescribes: [root],
    packages: described,
    relationships: contained.map(({ SPDXID }) => ({
      spdxElementId: root,
      relationshipType: 'CONTAINS',
      relatedSpdxElement: SPDXID,
    })),
  };
}
