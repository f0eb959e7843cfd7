// The output of a terminal as a picture, with the colours that Node's `styleText` writes. The background is dark, so
// the picture fits light and dark pages. Pure.

/** One frame of a terminal animation: its text, and for how many seconds it shows. */
export interface Frame {
  readonly text: string;
  readonly seconds: number;
}

/** The width of the terminal in the SVG, in characters. */
const columns = 100;
/** The font size of the terminal SVG, in pixels. */
const fontSize = 14;
/** The line height of the terminal SVG, in pixels. */
const lineHeight = 20;
/** The margin around the text of the terminal SVG, in pixels. */
const margin = 16;
/** The width of the terminal SVG, in pixels. */
const width = Math.round(columns * fontSize * 0.602 + 2 * margin);

/** The SVG styles, by the ANSI code that switches them on. */
const styles: Readonly<Record<string, string>> = {
  '1': 'font-weight:600;fill:#fff',
  '31': 'fill:#ff8f87',
  '32': 'fill:#7ee787',
  '33': 'fill:#f2cc60',
};

/** Renders terminal output with ANSI colours as an SVG picture. */
export function renderSvg(text: string): string {
  const height = heightOf([text]);
  return svg(height, '', linesOf(text));
}

/**
 * Renders terminal frames as an animated SVG: they are stacked, and CSS moves them up one at a time. It needs no
 * script, so it also works on GitHub.
 */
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

/** The height in pixels of a terminal SVG that fits the longest of these texts. */
const heightOf = (texts: readonly string[]): number =>
  Math.max(...texts.map((text) => text.trimEnd().split('\n').length)) * lineHeight + 2 * margin;

/** Wraps content in the SVG document of a terminal: size, font and dark background. */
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

/** Converts terminal output into SVG `<text>` elements, one for each line. */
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

/** Converts the ANSI colours of a line, such as `\u{1b}[32mWORKS\u{1b}[39m`, into SVG `<tspan>` elements. */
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
