/**
 * The page of `usage --html` in Chromium. With UPDATE_GOLDEN=1, it also writes docs/usage.png.
 *
 * @level extended
 * @needs apt
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals';
import type { Browser, Page } from 'playwright-core';
import { buildUsageReport } from '../../../src/agent/usage/report.ts';
import { usagePage } from '../../../src/plugin/usage/page.ts';
import type { UsageResult } from '../../../src/plugin/usage/verdict.ts';
import { analysisOf, keysBelow, tenantsResult, writerOf } from '../../support/builders/usage.ts';
import { launchChromium } from '../../support/environments/chromium.ts';

let folder: string;
let browser: Browser;
let page: Page;
/** Errors, violations of the content security policy, and requests for anything but the page. */
const surprises: string[] = [];

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'usage-page-'));
  browser = await launchChromium(folder);
  page = await browser.newPage({ viewport: { width: 1150, height: 880 }, offline: true });
  page.on('console', (message) => surprises.push(message.text()));
  page.on('pageerror', ({ message }) => surprises.push(message));
  page.on('request', (request) => request.isNavigationRequest() || surprises.push(request.url()));
}, 600_000);
afterEach(() => expect(surprises.splice(0)).toEqual([]));
afterAll(async () => {
  await browser.close();
  await rm(folder, { recursive: true });
});

async function show(result: UsageResult): Promise<void> {
  await writeFile(join(folder, 'usage.html'), usagePage(result));
  await page.goto(`file://${folder}/usage.html`);
}

async function press(...keys: readonly string[]): Promise<void> {
  for (const key of keys) await page.keyboard.press(key);
}

test('the area of a prefix follows its bytes', async () => {
  await show(tenantsResult);
  const areaOf = async (prefix: string) => {
    const box = await page.locator(`#p0 [title^="${prefix} "]`).boundingBox();
    return (box?.width ?? 0) * (box?.height ?? 0);
  };
  expect((await areaOf('/web/')) / (await areaOf('/billing/'))).toBeCloseTo(440 / 1_064, 1);
  if (process.env['UPDATE_GOLDEN'] === '1') await page.screenshot({ path: 'docs/usage.png' });
});

test('the keyboard zooms in and out', async () => {
  await show(tenantsResult);
  for (const [tabs, view, path] of [
    [1, /#p1$/, 'all keys › /billing/'],
    [2, /#p2$/, 'all keys › /billing/ › /billing/invoices/'],
    [1, /#p0$/, 'all keys'],
  ] as const) {
    await press(...Array<string>(tabs).fill('Tab'), 'Enter');
    await page.waitForURL(view);
    expect(await page.locator('h2:visible').allTextContents()).toEqual([path]);
  }
});

test('the keyboard sorts a table by number, in both directions', async () => {
  await show(tenantsResult);
  const sizes = page.locator('table').first().locator('td:nth-child(2)');
  await page.getByRole('button', { name: 'Live' }).press('Enter');
  expect((await sizes.allTextContents()).slice(0, 3)).toEqual(['1.2Gi', '1015Mi', '877Mi']);
  await press('Space');
  expect((await sizes.allTextContents()).slice(0, 3)).toEqual(['488Ki', '85.8Mi', '137Mi']);
});

test.each(['light', 'dark'] as const)('the colours follow a %s system', async (colorScheme) => {
  await show(tenantsResult);
  await page.emulateMedia({ colorScheme });
  const isBright = async (property: string) =>
    Number(/\d+/.exec(await page.evaluate(`getComputedStyle(document.body).${property}`))) > 128;
  expect([await isBright('backgroundColor'), await isBright('color')]).toEqual([
    colorScheme === 'light',
    colorScheme === 'dark',
  ]);
});

test('markup in names stays text, and long names fit a narrow window', async () => {
  const markup = `'"><i id=markup>&amp;`;
  const keys = keysBelow(`${markup}/${'x'.repeat(200)}/`, 3, 1e6, { version: 2 });
  await show({ title: markup, report: buildUsageReport(analysisOf(keys, writerOf(markup, '')), 10) });
  await page.setViewportSize({ width: 400, height: 800 });
  expect(await page.locator('#markup').count()).toBe(0);
  expect(await page.locator('.verdict').textContent()).toContain('<i id=markup>&amp;');
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(400);
});
