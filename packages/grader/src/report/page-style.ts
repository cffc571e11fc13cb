/** The style sheet of the report's page, for screens (light and dark) and for paper. */

import { Markup } from '@hearsay/common/html';
import { cssVariables, darkColors, lightColors } from '@hearsay/web/colors';

const [day, night] = [lightColors, darkColors].map(cssVariables);

/** The style sheet. It loads nothing from other servers. */
export const style: Markup = new Markup(`
:root { color-scheme: light dark; ${day} }
@media (prefers-color-scheme: dark) { :root { ${night} } }
* { box-sizing: border-box; }
body { margin: 0; background: var(--paper); color: var(--ink); overflow-wrap: break-word;
  font: 16px/1.55 system-ui, -apple-system, "Segoe UI", Roboto, "Noto Sans", sans-serif; }
main { max-width: 900px; margin: 0 auto; padding: 28px 24px 80px; }
h1, h2, h3, p, ol, ul, dl, dd { margin: 0; padding: 0; }
h1 { font-size: 30px; line-height: 1.2; font-weight: 650; letter-spacing: -.015em;
  overflow-wrap: anywhere; }
h2 { font-size: 20px; font-weight: 650; margin: 52px 0 4px; }
.sums + h2 { margin-top: 24px; }
ol, ul { list-style: none; }
a { color: inherit; text-underline-offset: 3px; text-decoration-color: var(--soft); }
:focus-visible { outline: 2px solid var(--peer); outline-offset: 3px; border-radius: 4px; }
.soft { color: var(--soft); font-size: 14px; }
.pass { --tone: var(--pass); --tint: var(--pass-tint); }
.fail { --tone: var(--fail); --tint: var(--fail-tint); }
.unknown { --tone: var(--open); --tint: var(--open-tint); }
.advice { --tone: var(--soft); --tint: var(--code); }

header { display: flex; justify-content: space-between; align-items: flex-end; gap: 12px 32px;
  flex-wrap: wrap; }
header > div { flex: 1 1 300px; }
.total { flex: none; font-variant-numeric: tabular-nums; color: var(--soft); }
.total b { font-size: 54px; line-height: 1; font-weight: 650; letter-spacing: -.03em;
  color: var(--tone, var(--ink)); }
.total b + b { margin-left: 14px; }
.bar { display: flex; gap: 3px; height: 14px; margin: 20px 0 10px; }
.bar > * { background: var(--tone); border-radius: 3px; min-width: 2px; }
.bar a:hover { opacity: .75; }
.bar .unknown { background: repeating-linear-gradient(135deg, var(--tone) 0 3px,
  var(--tint) 3px 6px); }
.sums { display: flex; flex-wrap: wrap; gap: 2px 22px; }
.sums b { color: var(--tone); font-weight: 650; }
.first { display: grid; grid-template-columns: 1fr 1fr; gap: 12px; margin-top: 16px;
  font-size: 15px; line-height: 1.4; overflow-wrap: anywhere; }
.first section { background: var(--sheet); border: 1px solid var(--line); border-radius: 10px;
  padding: 12px 16px; }
.first .advice { grid-column: 1 / -1; --tone: var(--peer); }
.first .wide { grid-column: 1 / -1; }
.first h2 { font-size: 16px; margin: 0 0 6px; }
.first h2, .first b { color: var(--tone); }
.first li { margin-bottom: 6px; }
.first a:not(:hover) { text-decoration: none; }

details { background: var(--sheet); border: 1px solid var(--line); border-radius: 10px;
  margin-top: 8px; }
summary { display: flex; gap: 12px; padding: 11px 16px; cursor: pointer; align-items: baseline;
  list-style: none; border-radius: 10px; }
summary::-webkit-details-marker { display: none; }
summary:hover { background: var(--code); }
summary::before { content: ""; flex: none; width: 8px; height: 10px; background: var(--soft);
  clip-path: polygon(0 0, 100% 50%, 0 100%); }
[open] > summary::before { transform: rotate(90deg); }
summary h3 { font-size: 16px; font-weight: 500; flex: 1; min-width: 0; }
summary small { display: block; font-size: 14px; font-weight: 400; color: var(--soft); }
summary > :last-child { font-variant-numeric: tabular-nums; white-space: nowrap; color: var(--soft);
  font-size: 14px; }
.fail > summary .points, .unknown > summary .points { color: var(--tone); font-weight: 600; }
.sign { flex: none; font-size: 12px; font-weight: 650; color: var(--tone); background: var(--tint);
  border-radius: 5px; padding: 1px 7px; min-width: 62px; text-align: center; }
.body { padding: 2px 16px 16px; scroll-margin-top: 100px; }
.body > .soft { margin-bottom: 10px; }
.outcome { border-top: 1px solid var(--line); padding: 12px 0; }
.outcome:first-child { border-top: 0; padding-top: 4px; }
dl { display: grid; grid-template-columns: 84px minmax(0, 1fr); gap: 3px 12px; }
dt { color: var(--soft); font-size: 14px; padding-top: 1px; }
dd { overflow-wrap: anywhere; }
.saw { font-weight: 550; }
.log { font: 12.5px/1.6 ui-monospace, "SF Mono", Menlo, Consolas, "DejaVu Sans Mono", monospace;
  background: var(--code); border-radius: 7px; padding: 8px 12px; overflow-wrap: anywhere; }
.log + p, .log + .outcome { margin-top: 12px; }
.log li { padding-left: 58px; text-indent: -58px; }
.log time { display: inline-block; width: 58px; text-indent: 0; color: var(--soft); }
.log i { font-style: normal; color: var(--soft); unicode-bidi: isolate; }
.outcome .soft b { color: var(--tone); font-weight: 600; }
.fold { background: none; border-radius: 7px; }
.fold + .fold { margin-top: 6px; }
.fold summary { padding: 7px 12px; font-size: 14px; font-weight: 550; }
.fold > :not(summary) { margin: 0 12px 10px; }
.fold + p { margin-top: 12px; }
.fold p, .fold span { font-size: 14px; }
pre, code { font: 12.5px/1.6 ui-monospace, "SF Mono", Menlo, Consolas, "DejaVu Sans Mono",
  monospace; background: var(--code); border-radius: 5px; }
code { padding: 1px 5px; overflow-wrap: anywhere; }
pre { margin: 0; padding: 5px 10px; white-space: pre-wrap; overflow-wrap: anywhere;
  user-select: all; -webkit-user-select: all; }
.boxes li { display: grid; grid-template-columns: 84px minmax(0, 1fr); gap: 2px 12px;
  margin-bottom: 5px; }
.boxes span { color: var(--soft); padding-top: 4px; }

@media (max-width: 560px) {
  main { padding: 24px 14px 60px; }
  h1 { font-size: 25px; }
  summary { flex-wrap: wrap; padding: 11px 12px; gap: 6px 10px; }
  summary h3 { order: 3; flex-basis: 100%; }
  summary h3 + * { margin-left: auto; }
  .body { padding: 0 12px 12px; }
  dl { display: block; }
  .first { grid-template-columns: 1fr; }
  .total { flex: initial; }
  .total b { font-size: 36px; }
  dt:not(:first-child) { margin-top: 8px; }
  dt:empty { display: none; }
  .boxes li { display: block; }
}
@media print {
  :root { color-scheme: light; ${day} --paper: #fff; }
  body { font-size: 11pt; }
  main { max-width: none; padding: 0; }
  h2, h2 + .soft, summary { break-after: avoid; }
  .outcome, li, tr { break-inside: avoid; }
  summary::before { display: none; }
  details::details-content { content-visibility: visible; display: block; height: auto; }
  * { print-color-adjust: exact; -webkit-print-color-adjust: exact; }
}
`);
