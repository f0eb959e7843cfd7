// What a pure screen knows of the terminal: how to colour text, and its width.

export type Paint = (colour: Colour, text: string) => string;

type Colour = 'red' | 'yellow' | 'green' | 'bold';

export const noColour: Paint = (_, text) => text;

export interface Terminal {
  readonly paint?: Paint;
  /** In characters. Absent or 0: unknown. */
  readonly width?: number | undefined;
}
