// A headless Chromium for tests of local pages. It resolves no host name.
import { existsSync } from 'node:fs';
import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { chromium, type Browser } from 'playwright-core';
import { debianTree } from '../../../tools/build/debian.ts';

const args = ['--disable-gpu', '--disable-quic', '--no-proxy-server', '--host-resolver-rules=MAP * ~NOTFOUND'];

/** Starts the browser in the PATH, as on Ubuntu, which has no such package. Without one, unpacks Debian's. */
export async function launchChromium(temporaryFolder: string): Promise<Browser> {
  const folders = process.env['PATH']?.split(':') ?? [];
  const installed = ['chromium', 'google-chrome']
    .flatMap((name) => folders.map((each) => join(each, name)))
    .find(existsSync);
  if (installed !== undefined) return chromium.launch({ executablePath: installed, args });
  const root = await debianTree(['chromium', 'fonts-liberation']);
  const architecture = (await readdir('/usr/lib')).find((name) => name.endsWith('-linux-gnu')) ?? '';
  const libraries = [`lib/${architecture}`, `usr/lib/${architecture}`, `usr/lib/${architecture}/pulseaudio`];
  const fonts = join(temporaryFolder, 'fonts.conf');
  await writeFile(
    fonts,
    `<fontconfig><dir>${root}/usr/share/fonts</dir><cachedir>${temporaryFolder}</cachedir>
    <match><edit name="family" mode="append_last"><string>Liberation Sans</string></edit></match>
    <alias><family>monospace</family><prefer><family>Liberation Mono</family></prefer></alias></fontconfig>`,
  );
  const LD_LIBRARY_PATH = libraries.map((each) => join(root, each)).join(':');
  const env = { HOME: temporaryFolder, FONTCONFIG_FILE: fonts, LD_LIBRARY_PATH };
  return chromium.launch({ executablePath: join(root, 'usr/lib/chromium/chromium'), args, env });
}
