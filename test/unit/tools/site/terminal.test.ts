// How the output of a terminal becomes a picture. The picture docs/status.svg has a test in screen.test.ts.
import { expect, test } from '@jest/globals';
import { renderAnimatedSvg, renderSvg } from '../../../../tools/site/terminal.ts';

test('colours become styles, and other characters stay', () => {
  expect(renderSvg('a \u{1b}[32mWORKS\u{1b}[39m <b>\n\n  c')).toContain(
    'a <tspan style="fill:#7ee787">WORKS</tspan> &lt;b&gt;</text>\n\n<text x="16" y="71" xml:space="preserve">  c</text>',
  );
});

test('each frame of a film is shown for its time', () => {
  const drawn = renderAnimatedSvg([
    { text: 'one', seconds: 1 },
    { text: 'two\nlines', seconds: 3 },
  ]);
  expect(drawn).toContain('{0.00%{transform:translateY(0px)}25.00%{transform:translateY(-72px)}}');
  expect(drawn).toContain('film 4.0s steps(1,end) infinite');
  expect(drawn).toContain('<g transform="translate(0 72)"><text');
});
