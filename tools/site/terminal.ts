// The output of a terminal as a picture, with the colours that Node's `styleText` writes. The background is dark, so the picture fits
// light and dark pages. Pure.

/** What a terminal shows, and for how many seconds. */
export interface Frame {
  readonly text: string;
  readonly seconds: number;
}

const columns = 100;
const fontSize = 14;
const lineHeight = 20;
const margin = 16;
const width = Math.round(columns * fontSize * 0.602 + 2 * margin);

/** The SVG styles, by the ANSI code that switches them on. */
const styles: Readonly<Record<string, string>> = {
  '1': 'font-weight:600;fill:#fff',
  '31': 'fill:#ff8f87',
  '32': 'fill:#7ee787',
  '33': 'fill:#f2cc60',
};

export function renderSvg(text: string): string {
  const height = heightOf([text]);
  return svg(height, '', linesOf(text));
}

/** The frames stand below each other, and the animation moves them up, one at a time. It needs no script, so it also works on GitHub. */
export function renderAnimatedSvg(frames: readonly Frame[]): string {
  const height = heightOf(frames.map(({ text }) => text));
  const total = frames.reduce((sum, { seconds }) => sum + seconds, 0);
  let shown = 0;
  const steps = frames.map(({ seconds }, index) => {
    const percent = ((100 * shown) / total).toFixed(2);
    shown += seconds;
    return `${percent}%{transform:translateY(${String(-index * height)}px)}`;
  });
  const style = `@keyframes film{${steps.join('')}}
.film{animation:film ${total.toFixed(1)}s steps(1,end) infinite}
@media (prefers-reduced-motion:reduce){.film{animation:none}}`;
  const strip = frames.map(
    ({ text }, index) => `<g transform="translate(0 ${String(index * height)})">${linesOf(text)}</g>`,
  );
  return svg(height, style, `<g class="film">\n${strip.join('\n')}\n</g>`);
}

const heightOf = (texts: readonly string[]): number =>
  Math.max(...texts.map((text) => text.trimEnd().split('\n').length)) * lineHeight + 2 * margin;

const svg = (height: number, style: string, content: string): string => {
  const size = `width="${String(width)}" height="${String(height)}"`;
  return `<svg xmlns="http://www.w3.org/2000/svg" ${size} viewBox="0 0 ${String(width)} ${String(height)}">
<style>text{font:${String(fontSize)}px ui-monospace,'SF Mono',Menlo,Consolas,'DejaVu Sans Mono',monospace;fill:#d0d7de;white-space:pre}
${style}</style>
<rect ${size} rx="8" fill="#161b22"/>
${content}
</svg>
`;
};

const linesOf = (text: string): string =>
  text
    .trimEnd()
    .split('\n')
    .map((line, index) => {
      const y = margin + (index + 0.75) * lineHeight;
      return line === ''
        ? ''
        : `<text x="${String(margin)}" y="${String(y)}" xml:space="preserve">${spansOf(line)}</text>`;
    })
    .join('\n');

/** `\u{1b}[32mWORKS\u{1b}[39m`: a code switches a style on, and another one ends it. */
function spansOf(line: string): string {
  const [start = '', ...parts] = line.split('\u{1b}[');
  const spans = parts.map((part) => {
    const end = part.indexOf('m');
    const style = styles[part.slice(0, end)];
    const text = escapeXml(part.slice(end + 1));
    return style === undefined || text === '' ? text : `<tspan style="${style}">${text}</tspan>`;
  });
  return escapeXml(start) + spans.join('');
}

const escapeXml = (text: string): string =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
