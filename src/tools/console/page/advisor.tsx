import { useState } from 'preact/hooks';
import { PROTOCOL_NAMES } from '../../../base/protocol-name.ts';
import { charts, DEFAULT_SETTINGS, SLIDERS } from '../../inspect/view/charts.ts';
import { Card } from './parts.tsx';

export function Advisor() {
  const [settings, setSettings] = useState(DEFAULT_SETTINGS);
  return (
    <>
      <h1>Advisor</h1>
      <Card title="Latency and availability" hint="Predictions, not measurements. Point at a dot for its value.">
        <div class="sliders">
          {SLIDERS.map(({ setting, label, values, text }) => (
            <label>
              <span>
                {label} <b>{text(settings[setting])}</b>
              </span>
              <input
                type="range"
                max={values.length - 1}
                value={values.indexOf(settings[setting])}
                onInput={({ currentTarget }) => setSettings({ ...settings, [setting]: values[currentTarget.valueAsNumber] })}
              />
            </label>
          ))}
        </div>
        {/* This markup is made of our own constants only. */}
        <div class="charts" dangerouslySetInnerHTML={{ __html: charts(settings, PROTOCOL_NAMES) }} />
        <footer>
          <p>
            To measure a running cluster and get a recommendation, run <code>kubectl quorate advise --live CLUSTER</code>.
          </p>
        </footer>
      </Card>
    </>
  );
}
