// The links of the documents lead somewhere, and the website gets each page.
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { anchorOf } from '../../../tools/site/anchor.mjs';
import { siteSources } from '../../../tools/site/site.ts';
import { pages, tokensOf } from '../../support/documents/commands.ts';

/** Links and pictures within the checkout, with the file and the anchor that they lead to. */
const linksOf = (page: string) =>
  tokensOf(page)
    .flatMap((token) => (token.type === 'link' || token.type === 'image' ? [String(token['href'])] : []))
    .filter((link) => !/^(https?|mailto):/.test(link))
    .map((link) => {
      const [path = '', anchor = ''] = link.split('#');
      return { target: path === '' ? page : join(dirname(page), path), anchor };
    });

const anchorsOf = (page: string): readonly string[] =>
  tokensOf(page).flatMap((token) => (token.type === 'heading' ? [anchorOf(String(token['text']))] : []));

test('each link leads to a file, and to a heading there', () => {
  const all = [...pages, 'CHANGELOG.md', 'SECURITY.md'];
  const headings = new Set(all.flatMap((page) => anchorsOf(page).map((anchor) => `${page}#${anchor}`)));
  const broken = all.flatMap((page) =>
    linksOf(page)
      .filter(({ target, anchor }) => (anchor === '' ? !existsSync(target) : !headings.has(`${target}#${anchor}`)))
      .map(({ target, anchor }) => `${page}: ${target}#${anchor}`),
  );
  expect(broken).toEqual([]);
  expect(linksOf('docs/alerts.md')).toContainEqual({ target: 'docs/reasons.md', anchor: 'corrupt' });
});

test('docs/README.md, and so the menu, has each page of docs/', () => {
  const listed = ['docs/README.md', ...linksOf('docs/README.md').map(({ target }) => target)];
  expect(pages.filter((page) => dirname(page) === 'docs' && !listed.includes(page))).toEqual([]);
});

describe('the website', () => {
  test('gets each page, and pictures as they are', () => {
    const files = siteSources();
    expect(pages.filter((page) => !files.has(page.replace('README', 'index')))).toEqual([]);
    expect(files.get('docs/etcd-fleet.png')).toEqual(readFileSync('docs/etcd-fleet.png'));
  });

  test('gets a page for a file outside of docs/, and links to it', () => {
    const files = siteSources();
    const sample = 'manifests/samples/networkpolicy.yaml';
    expect(files.get('docs/alerts.md')).toContain(`](./../${sample}.md)`);
    expect(files.get(`${sample}.md`)).toContain(readFileSync(sample, 'utf8'));
  });
});
