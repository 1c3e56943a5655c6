/** The XML of the S3 API: elements and text. Attributes are ignored, and document types are rejected, so no entity can expand. */
import { S3Error } from './errors.ts';

/** Arrays repeat an element, and undefined omits it. The items under the name '' get no element, so different elements can alternate. */
export interface XmlFields {
  readonly [name: string]: XmlValue | readonly XmlValue[] | undefined;
}
type XmlValue = string | number | boolean | XmlFields;

const ENTITIES: ReadonlyMap<string, string> = new Map(Object.entries({ lt: '<', gt: '>', amp: '&', quot: '"', apos: "'" }));
const ESCAPES: ReadonlyMap<string, string> = new Map([...ENTITIES].map(([name, character]) => [character, `&${name};`]));

export function xmlDocument(root: string, content: XmlValue): string {
  const namespace = root === 'Error' ? '' : ' xmlns="http://s3.amazonaws.com/doc/2006-03-01/"';
  return `<?xml version="1.0" encoding="UTF-8"?>\n<${root}${namespace}>${render(content)}</${root}>`;
}

function render(value: XmlValue): string {
  if (typeof value !== 'object')
    return String(value).replace(/[<>&"]|[^ -\u{10ffff}]/gu, (each) => ESCAPES.get(each) ?? `&#${each.charCodeAt(0)};`);
  return Object.entries(value)
    .flatMap(([name, items]) =>
      [items ?? []].flat().map((item) => (name === '' ? render(item) : `<${name}>${render(item)}</${name}>`)),
    )
    .join('');
}

export class XmlElement {
  readonly name: string;
  readonly children: XmlElement[] = [];
  text = '';

  constructor(name: string) {
    this.name = name;
  }

  all(name: string): readonly XmlElement[] {
    return this.children.filter((child) => child.name === name);
  }

  textOf(name: string): string | undefined {
    return this.children.find((child) => child.name === name)?.text;
  }
}

/** Enough for the longest list of parts. */
const ELEMENTS_MAX = 100_000;
/** Text, CDATA, a declaration or comment, or a tag. */
const TOKEN = /([^<]+)|<!\[CDATA\[(.*?)\]\]>|<\?.*?\?>|<!--.*?-->|<(\/?)(?:[\w.-]{1,64}:)?([\w.-]{1,64})(?:\s[^<>]*?)?(\/?)>/sy;

/** @throws S3Error unless the text is a document with this root */
export function parseXml(text: string, root: string): XmlElement {
  const malformed = new S3Error('MalformedXML', `the body must be a well-formed XML document with the root ${root}`);
  const document = new XmlElement('');
  const open = [document];
  for (let [at, count] = [0, 0]; at < text.length; at = TOKEN.lastIndex) {
    TOKEN.lastIndex = at;
    const [token, parent] = [TOKEN.exec(text), open.at(-1)];
    if (token === null || parent === undefined || count > ELEMENTS_MAX) throw malformed;
    const [, plain, literal, closes, name, isEmpty] = token;
    if (name === undefined) parent.text += literal ?? unescape(plain ?? '', malformed);
    else if (closes === '/') {
      if (open.pop()?.name !== name) throw malformed;
    } else {
      const element = new XmlElement(name);
      count += 1;
      parent.children.push(element);
      if (isEmpty !== '/') open.push(element);
    }
  }
  const [element, second] = document.children;
  if (open.length !== 1 || element?.name !== root || second !== undefined) throw malformed;
  return element;
}

function unescape(text: string, malformed: S3Error): string {
  return text.replace(/&(?:(\w{2,4})|#(\d{1,7}|x[0-9a-fA-F]{1,6}));|&/g, (_, name?: string, number?: string) => {
    const code = number === undefined ? Infinity : Number(`0${number}`);
    const character = code <= 0x10ffff ? String.fromCodePoint(code) : ENTITIES.get(name ?? '');
    if (character === undefined) throw malformed;
    return character;
  });
}
