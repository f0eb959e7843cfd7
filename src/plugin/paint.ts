// The type of a function that colours text for a terminal.

/** A function that colours text for a terminal. */
export type Paint = (colour: Colour, text: string) => string;

/** A text style of the plugin's terminal output: a colour, or bold. */
type Colour = 'red' | 'yellow' | 'green' | 'bold';
