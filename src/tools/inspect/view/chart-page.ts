/** One HTML file with the charts, sliders, and the script that draws them. It loads no external resources. */
import { SLIDERS } from './charts.ts';
import type { ChartSettings, Slider } from './charts.ts';

/** @param script the bundled chart-script.ts */
export function chartPage(settings: ChartSettings, script: string): string {
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>Quorate: latency and availability</title>
<style>
  :root { color-scheme: light dark; font: 16px/1.5 system-ui, sans-serif; }
  body { max-width: 44rem; margin: 2rem auto; padding: 0 1rem; }
  label { display: grid; grid-template-columns: 12rem 1fr 5rem; gap: 1rem; align-items: center; }
  svg { width: 100%; margin-top: 2rem; }
</style>
<h1>Latency and availability</h1>
<p>Move the sliders to see what changes. Point at a dot for its value. The numbers are predictions, not measurements.</p>
${SLIDERS.map((slider) => sliderHtml(slider, settings[slider.setting])).join('\n')}
<input type="hidden" id="valueBytes" value="${settings.valueBytes}">
<input type="hidden" id="readsPerSecond" value="${settings.readsPerSecond}">
<div id="charts"></div>
<script>${script.replaceAll('</script', '<\\/script')}</script>
</html>
`;
}

/** Starts at the value that is closest to the chosen one. */
function sliderHtml({ setting, label, values }: Slider, chosen: number): string {
  const distances = values.map((value) => Math.abs(Math.log(value / chosen)));
  const start = distances.indexOf(Math.min(...distances));
  const input = `<input type="range" id="${setting}" min="0" max="${values.length - 1}" value="${start}">`;
  return `<label>${label} ${input} <output id="${setting}-text"></output></label>`;
}
