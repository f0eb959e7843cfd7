// The version of this operator. A test compares it with package.json and the chart.
export const operatorVersion = '0.6.0';
