// release-sbom.mjs VERSION FOLDER IMAGE: writes the SBOM of the release in FOLDER. It lists the files, the npm packages in the
// programs, and what the image has from its base. IMAGE is the folder in which release-image.sh has described that base.
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const [version, folder, image] = process.argv.slice(2);
const read = (name) => readFileSync(join(image, name), 'utf8').trim();
const sbom = JSON.parse(readFileSync('dist/quorate.spdx.json', 'utf8'));
const [product] = sbom.documentDescribes;

function add(name, versionInfo, { purl, ...fields }) {
  const SPDXID = `SPDXRef-Package-${sbom.packages.length}`;
  const externalRefs = purl && [{ referenceCategory: 'PACKAGE-MANAGER', referenceType: 'purl', referenceLocator: purl }];
  sbom.packages.push({
    SPDXID,
    name,
    versionInfo,
    downloadLocation: 'NOASSERTION',
    filesAnalyzed: false,
    externalRefs,
    ...fields,
  });
  return SPDXID;
}

function contains(spdxElementId, relatedSpdxElement) {
  sbom.relationships.push({ spdxElementId, relationshipType: 'CONTAINS', relatedSpdxElement });
}

const files = new Map();
for (const name of readdirSync(folder).sort()) {
  const checksumValue = createHash('sha256')
    .update(readFileSync(join(folder, name)))
    .digest('hex');
  files.set(name, add(name, version, { packageFileName: name, checksums: [{ algorithm: 'SHA256', checksumValue }] }));
}
sbom.documentDescribes.push(...files.values());
const imageFile = files.get(`quorate-${version}-image.tar`);
for (const holder of [imageFile, files.get(`quorate-${version}-npm.tgz`), files.get('quorate.cjs')]) contains(holder, product);

const base = add(read('name'), read('digest'), { primaryPackagePurpose: 'CONTAINER' });
contains(imageFile, base);
const node = JSON.parse(read('config'))
  .config?.Env?.find((variable) => variable.startsWith('NODE_VERSION='))
  ?.split('=')[1];
contains(base, add('node', node, { licenseDeclared: 'MIT', purl: node && `pkg:generic/node@${node}` }));
const debian = read('packages')
  .split('\n\n')
  .filter((entry) => /^Status: install ok installed$/m.test(entry));
for (const entry of debian) {
  const [name, release, architecture] = ['Package', 'Version', 'Architecture'].map(
    (key) => new RegExp(`^${key}: (.*)$`, 'm').exec(entry)[1],
  );
  contains(base, add(name, release, { purl: `pkg:deb/debian/${name}@${encodeURIComponent(release)}?arch=${architecture}` }));
}
writeFileSync(join(folder, `quorate-${version}.spdx.json`), JSON.stringify(sbom, null, 2));
