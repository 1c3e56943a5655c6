/** Runs in the browser, on the page that chart-page.ts creates, and redraws the charts whenever a slider moves. */
import { PROTOCOL_NAMES } from '../../../base/protocol-name.ts';
import { charts, SLIDERS } from './charts.ts';
import type { ChartSettings } from './charts.ts';

/** The part of the DOM that we use. */
interface Element {
  readonly value: string;
  textContent: string;
  innerHTML: string;
  addEventListener(type: 'input', act: () => void): void;
}
declare const document: { getElementById(id: string): Element };

function draw(): void {
  const settings = SLIDERS.map(({ setting, values, text }) => {
    const value = values[Number(document.getElementById(setting).value)] ?? 0;
    document.getElementById(`${setting}-text`).textContent = text(value);
    return [setting, value];
  });
  const valueBytes = Number(document.getElementById('valueBytes').value);
  const readsPerSecond = Number(document.getElementById('readsPerSecond').value);
  const chosen = { ...Object.fromEntries(settings), valueBytes, readsPerSecond } as ChartSettings;
  document.getElementById('charts').innerHTML = charts(chosen, PROTOCOL_NAMES);
}

for (const { setting } of SLIDERS) document.getElementById(setting).addEventListener('input', draw);
draw();
