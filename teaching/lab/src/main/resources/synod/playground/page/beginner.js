"use strict";

/** Reduces the page in the beginner's tours to what their text has introduced, and draws their client. */
const beginner = {
  /** A tour without hints has one sentence for each part, and is for beginners. */
  applies: exercise => exercise.kind === "tour" && exercise.hints.length === 0,

  /** Returns true if the text up to the shown moment has used a word. */
  knows: ({run, index}, word) => run.moments.slice(0, index + 1).some(moment => moment.note?.includes(" " + word)),

  /** Returns a moment without the things that the reader does not know yet. Only the next tour explains ballots. */
  moment(state, at) {
    const moment = state.run.moments[at];
    if (moment === undefined || !beginner.applies(state.exercise)) {
      return moment;
    }
    const [log, timer, leader] = ["log", "timer", "leader"].map(word => beginner.knows(state, word));
    return {...moment,
      facts: [],
      nodes: moment.nodes.map(node => ({...node,
        log: log ? node.log : undefined,
        timerLeft: timer ? node.timerLeft : undefined,
        summary: node.summary.filter(line => leader || !line.includes("leader")).map(line => line.replace(/, ballot .*/, ""))}))};
  },

  /** Returns the client's latest write, or null. It is done once the server that received it has applied it. */
  write({run, index}) {
    const isRequest = event => event.kind === "asked";
    const past = run.moments.slice(0, index + 1);
    const at = past.findLastIndex(moment => moment.events.some(isRequest));
    if (at < 0) {
      return null;
    }
    const {node, text} = past[at].events.find(isRequest);
    const [command] = /\w+=\w+/.exec(text);
    const isDone = past.slice(at).some(moment => moment.nodes[node].log?.some(cell => cell.applied && cell.text === command));
    return {node, command, isDone, isRecent: past.slice(at, index).every(moment => !moment.note)};
  },

  /** Draws the client to the left of the first server, with an arrow while its write is new or unanswered. */
  drawClient(state) {
    const client = byId("client");
    client.hidden = !beginner.applies(state.exercise) || state.viewer >= 0;
    const write = client.hidden ? null : beginner.write(state);
    client.hidden ||= write === null && !beginner.knows(state, "client");
    byId("client-wire").toggleAttribute("hidden", write === null || (write.isDone && !write.isRecent));
    if (client.hidden) {
      return;
    }
    panels.text("client-request", write ? "write " + write.command : "");
    panels.text("client-result", write === null ? "" : write.isDone ? "✓ done" : "waiting");
    const [first] = state.stage.cards;
    client.style.top = first.offsetTop + "px";
    client.style.left = Math.max(4, first.offsetLeft / 2 - client.offsetWidth) + "px";
    if (write) {
      beginner.drawArrow(client, state.stage.cards[write.node]);
    }
  },

  drawArrow(client, card) {
    const middle = client.offsetTop + client.offsetHeight / 2;
    const [x1, y1, x2, y2] = card.offsetTop < middle
      ? [client.offsetLeft + client.offsetWidth, middle, card.offsetLeft, middle]
      : [client.offsetLeft + client.offsetWidth / 2, client.offsetTop + client.offsetHeight, card.offsetLeft + 14, card.offsetTop];
    const [line, head] = byId("client-wire").children;
    line.setAttribute("d", `M${x1} ${y1}L${x2} ${y2}`);
    head.setAttribute("transform", `translate(${x2} ${y2}) rotate(${Math.atan2(y2 - y1, x2 - x1) * 180 / Math.PI})`);
  },
};
