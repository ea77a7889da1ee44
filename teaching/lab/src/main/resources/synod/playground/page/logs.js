"use strict";

/** Draws the logs of all servers in one table, so that equal slots are in one column. */
const logs = {
  SLOTS: 6,

  /** Draws the newest slots. A process sees only its own log. */
  draw(moment, viewer) {
    const nodes = moment.nodes.filter((node, index) => node.log && (viewer < 0 || viewer === index));
    const first = Math.max(0, ...nodes.map(node => node.log.length - logs.SLOTS));
    const slots = Array.from({length: logs.SLOTS}, (unused, place) => first + place);
    const rows = nodes.map(node => ({name: node.name, cells: slots.map(slot => node.log[slot])}));
    byId("logs").hidden = nodes.length === 0;
    byId("star").hidden = !rows.some(row => row.cells.some(cell => cell?.text === "lead"));
    fill(byId("star"), moment.nodes.length, () => [moment.nodes.length > 1 ? " ★ New leader." : " ★ Server start."]);
    fill(byId("log-rows"), [first, rows], () => [
      element("tr", {}, ...["slot", ...slots.map(slot => slot + 1)].map(text => element("th", {scope: "col"}, text))),
      ...rows.map(row => element("tr", {}, element("th", {scope: "row"}, row.name), ...row.cells.map(logs.cell)))]);
  },

  cell(cell) {
    if (!cell?.text) {
      return element("td", {});
    }
    const state = cell.applied ? "applied" : "stored";
    return element("td", {class: state, "aria-label": `${cell.text}, ${state}`}, cell.text === "lead" ? "★" : cell.text);
  },
};
