// The documents as a website. VitePress builds it from copies of the pages, and of each file or folder that a page
// links to.
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { cp, mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, extname, join, relative } from 'node:path';
import { checkout } from '../build/catalog.mjs';
import { pinnedPackages } from '../build/pinned-packages.ts';

/**
 * Builds the documentation website into the folder. Other files there stay: VitePress would delete them, so it builds
 * somewhere else.
 */
export async function buildSite(folder: string): Promise<void> {
  const modules = await pinnedPackages('site');
  const root = await mkdtemp(join(tmpdir(), 'etcd-operator-site-'));
  try {
    for (const [path, content] of siteSources()) {
      await mkdir(dirname(join(root, path)), { recursive: true });
      await writeFile(join(root, path), content);
    }
    await cp(join(import.meta.dirname, 'vitepress.config.mjs'), join(root, '.vitepress/config.mjs'));
    await cp(join(import.meta.dirname, 'anchor.mjs'), join(root, '.vitepress/anchor.mjs'));
    await cp(join(import.meta.dirname, 'theme.config.mjs'), join(root, '.vitepress/theme/index.mjs'));
    await symlink(modules, join(root, 'node_modules'));
    execFileSync(process.execPath, [join(modules, 'vitepress/bin/vitepress.js'), 'build'], {
      cwd: root,
      stdio: 'inherit',
    });
    await cp(join(root, '.vitepress/dist'), folder, { recursive: true });
  } finally {
    await rm(root, { recursive: true, force: true });
  }
}

/**
 * The source files of the documentation website, by path. Follows the links from page to page, and throws if one leads
 * to no file.
 */
export function siteSources(): ReadonlyMap<string, string | Buffer> {
  const files = new Map<string, string | Buffer>();
  // The loop also visits what is added meanwhile.
  const found = new Set(['README.md', 'docs/README.md']);
  for (const path of found) {
    if (isPicture(path)) {
      // VitePress finds a picture in a page by itself, but the target of a link only in public/.
      for (const copy of [path, join('public', path)]) files.set(copy, readFileSync(join(checkout, path)));
    } else if (isFolder(path) || extname(path) === '.md') {
      const text = markdownOf(path).replaceAll(/(?<=\]\()(?!https?:)[^)#]+/g, (target) => {
        const linked = join(dirname(sitePathOf(path)), target);
        found.add(linked);
        return `./${relative(dirname(sitePathOf(path)), sitePathOf(linked))}`;
      });
      files.set(sitePathOf(path), text);
    } else {
      files.set(sitePathOf(path), listingOf(path));
    }
  }
  return files;
}

/**
 * The website's Markdown for a page, or for a folder a list of its files. Removes HTML comments, because VitePress
 * would show them.
 */
function markdownOf(path: string): string {
  if (!isFolder(path)) return readFileSync(join(checkout, path), 'utf8').replaceAll(/^<!--[^]*?-->/gm, '');
  const names = readdirSync(join(checkout, path)).sort();
  return `# ${path}\n\n${names.map((name) => `- [${name}](${name})\n`).join('')}`;
}

/** A Markdown page that shows a sample or source file as a code block. The website's search leaves it out. */
function listingOf(path: string): string {
  // Longer than each fence that the text can have.
  const fence = '`'.repeat(9);
  const text = readFileSync(join(checkout, path), 'utf8').trimEnd();
  return `---\nsearch: false\n---\n# ${path}\n\n${fence}${extname(path).slice(1)}\n${text}\n${fence}\n`;
}

/** The path of a checkout file among the site's sources. */
function sitePathOf(path: string): string {
  if (basename(path) === 'README.md') return join(dirname(path), 'index.md');
  if (isFolder(path)) return join(path, 'index.md');
  return isPicture(path) || extname(path) === '.md' ? path : `${path}.md`;
}

/** Whether a path is that of an SVG or PNG file. */
const isPicture = (path: string): boolean => ['.svg', '.png'].includes(extname(path));

const isFolder = (path: string): boolean => statSync(join(checkout, path)).isDirectory();
