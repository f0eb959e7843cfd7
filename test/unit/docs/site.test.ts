// The website of `npm run docs`: its links lead somewhere, the menu has each page, and the search finds what people look for.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { dirname } from 'node:path/posix';
import { beforeAll, describe, expect, test } from '@jest/globals';
import { find, type Entry } from '../../../tools/site/find.ts';
import { render } from '../../../tools/site/markdown.ts';
import { siteFiles } from '../../../tools/site/site.ts';

let files: Awaited<ReturnType<typeof siteFiles>>;
beforeAll(async () => {
  files = await siteFiles();
});

const pageOf = (file: string): string => String(files.get(file) ?? '');

/** Links and pictures within the website, with the file and the anchor that they lead to. */
const linksOf = (file: string) =>
  [...pageOf(file).matchAll(/ (?:href|src)="(?!https?:)([^"#]*)#?([^"]*)"/g)].map(([, path = '', anchor = '']) => ({
    target: path === '' ? file : join(dirname(file), path),
    anchor,
  }));

test('each link leads to a page, and to a heading there', () => {
  const pages = [...files.keys()].filter((file) => file.endsWith('.html'));
  const broken = pages.flatMap((page) =>
    linksOf(page)
      .filter(
        ({ target, anchor }) => !files.has(target) || (anchor !== '' && !pageOf(target).includes(` id="${anchor}"`)),
      )
      .map(({ target, anchor }) => `${page}: ${target}#${anchor}`),
  );
  expect(broken).toEqual([]);
  expect(linksOf('docs/troubleshooting.html')).toContainEqual({ target: 'docs/reasons.html', anchor: 'nospace' });
});

test('a picture stays as it is', () => {
  expect(files.get('docs/etcd-fleet.png')).toEqual(readFileSync('docs/etcd-fleet.png'));
});

test('the menu has each page of docs/', () => {
  const pages = globSync('docs/**/*.md').filter((page) => dirname(page) === 'docs' && !page.endsWith('README.md'));
  const inMenu = linksOf('docs/index.html').map(({ target }) => target);
  expect(pages.filter((page) => !inMenu.includes(page.replace('.md', '.html')))).toEqual([]);
});

test('headings have the anchors of GitHub', () => {
  const { sections } = render('# A `b`, c\n\ntext\n\n## Same\n\n[link](x)\n\n## Same\n', (target) => target);
  expect(sections).toEqual([
    { heading: 'A b , c', anchor: 'a-b-c', text: 'text' },
    { heading: 'Same', anchor: 'same', text: 'link' },
    { heading: 'Same', anchor: 'same-1', text: '' },
  ]);
});

describe('the search', () => {
  const search = (question: string): readonly string[] => {
    const [, index = '[]'] = /^globalThis\.searchIndex = (.*);\n$/.exec(pageOf('search-index.js')) ?? [];
    const entries: readonly Entry[] = JSON.parse(index);
    return find(entries, question).map(({ url }) => url);
  };

  test.each([
    ['QuorumLost', 'docs/reasons.html#quorumlost'],
    ['drain node', 'docs/tasks.html#drain-a-node'],
    ['upgrade etcd', 'docs/tasks.html#upgrade-etcd'],
    ['no space left on device', 'docs/storage.html#a-volume-is-full'],
  ])('%s', (question, url) => {
    expect(search(question).slice(0, 3)).toContain(url);
  });

  test('finds pages for users before long lists and old decisions', () => {
    expect(search('restore backup').slice(0, 3)).toContain('docs/restore.html#after-a-disaster');
    expect(search('quorum lost')[0]).toBe('docs/lost-quorum.html#a-lost-quorum');
  });

  test('does not need a word that no page has', () => {
    expect(search('drain xyzzy')).toEqual(search('drain'));
    expect([search(' '), search('xyzzy')]).toEqual([[], []]);
  });
});
