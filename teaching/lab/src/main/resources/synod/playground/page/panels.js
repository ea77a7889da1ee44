"use strict";

/** Fills the parts of the page around the stage. Each function reads the state of the page and changes none of it. */
const panels = {
  LOG_LENGTH: 20,
  KEYS: {deliver: "D", drop: "L", hold: "H", unhold: "H", duplicate: "C"},
  /** The page about each protocol, by the start of its name. */
  PAGES: [["paxos-commit", "paxos-commit"], ["paxos", "paxos"], ["multipaxos", "multi-paxos"], ["zab", "zab"],
    ["2pc", "two-phase-commit"], ["3pc", "three-phase-commit"], ["chubby", "chubby"], ["shipping", "log-shipping"], ["", "index"]],
  /** The runs that belong to another page than that of their protocol, by the start of their links. */
  LESSONS: [["one-server", "foundations"], ["three-servers", "foundations"], ["scenario=basics-", "foundations"],
    ["scenario=derive-", "derivation"]],

  challenges: () => synodLibrary.exercises.filter(each => each.kind === "challenge"),

  /** Sets a text only if it differs, because a screen reader reads each change. */
  text(id, text) {
    if (byId(id).textContent !== text) {
      byId(id).textContent = text;
    }
  },

  heading({run, exercise, origin}) {
    const number = panels.challenges().indexOf(exercise) + 1;
    const kickers = {challenge: `Challenge ${number} of ${panels.challenges().length}`, free: "Free play", tour: "Tour"};
    document.body.className = exercise.kind;
    document.body.classList.toggle("brief", beginner.applies(exercise));
    byId("stage").classList.toggle("alone", run.moments[0].nodes.length === 1);
    document.title = run.title + " · Be the network";
    panels.text("kicker", kickers[exercise.kind] ?? "Recorded run");
    panels.text("title", run.title);
    byId("about").replaceChildren(...run.about.map(paragraph => element("p", {}, paragraph)));
    byId("hints").replaceChildren();
    byId("log").replaceChildren();
    const [, lesson] = panels.LESSONS.find(([start]) => origin.startsWith(start))
      ?? panels.PAGES.find(([start]) => run.protocol.startsWith(start));
    byId("reading").href = `protocols/${lesson}.html`;
    panels.text("reading", "New to this? Read about it");
    const next = panels.challenges()[number];
    byId("next").href = next ? "#" + next.name : "index.html#free";
    panels.text("next", next ? "Next challenge" : "Go to free play");
  },

  /** Returns the first moment, up to the shown one, at which the checker has decided the challenge. */
  outcome({run, exercise, start, index}) {
    const count = exercise.goals.length;
    for (let at = start; count > 0 && at <= index; at++) {
      const conditions = run.moments[at].conditions;
      const miss = conditions.indexOf(true, count);
      if (conditions.slice(0, count).every(Boolean)) {
        return {at, isWon: true, text: exercise.lesson};
      }
      if (miss >= 0) {
        return {at, isWon: false, text: exercise.misses[miss - count].label + " Go back a few steps, or try again."};
      }
    }
    return null;
  },

  task(state) {
    const {run, exercise, index} = state;
    const outcome = panels.outcome(state);
    const conditions = run.moments[outcome?.isWon ? outcome.at : index].conditions;
    byId("goals").replaceChildren(...exercise.goals.map((goal, at) => element("li", {class: conditions[at] ? "met" : ""},
      element("span", {role: "img", "aria-label": conditions[at] ? "reached:" : "open:"}, conditions[at] ? "✓" : "–"), goal.label)));
    byId("result").hidden = outcome === null;
    byId("result").className = outcome?.isWon ? "won" : "";
    panels.text("result-title", outcome?.isWon ? "Solved at step " + outcome.at : "Not this way");
    panels.text("result-text", outcome?.text ?? "");
    byId("next").hidden = !outcome?.isWon;
    const shown = byId("hints").children.length;
    byId("hints").hidden = Boolean(outcome?.isWon);
    byId("hint").hidden = shown === exercise.hints.length || exercise.kind === "tour" || Boolean(outcome?.isWon);
    panels.text("hint", `Show hint ${shown + 1} of ${exercise.hints.length}`);
    byId("resume").hidden = state.leftTourAt < 0;
    byId("tour").hidden = exercise.kind !== "tour";
    if (exercise.kind === "tour") {
      panels.tour(state);
    }
  },

  tour({run, index, exercise}) {
    const notes = run.moments.filter(moment => moment.note);
    const seen = run.moments.slice(0, index + 1).filter(moment => moment.note);
    const hint = exercise.hints[seen.length - 1];
    panels.text("kicker", `Tour, part ${seen.length} of ${notes.length}`);
    panels.text("tour-text", run.moments[index].note ?? (hint ? "Watch: " + hint : "Watch what happens next."));
    const [, name, label] = /^(\S+): (.*)/.exec(exercise.next);
    byId("tour-end").href = "#" + name;
    panels.text("tour-end", label);
    panels.text("tour-next", `Next (${seen.length}/${notes.length})`);
    byId("tour-next").hidden = index === run.last;
    byId("tour-end").hidden = index < run.last;
    byId("tour-back").setAttribute("aria-disabled", seen.length < 2);
  },

  moves: (state, moves) => moves.filter(move => !state.exercise.without.includes(move.line.split(" ")[0])),

  button: (move, label) => element("button", {type: "button", "data-line": move.line}, label),

  /** Returns true if the protocol has not begun, and waits for the request of a client. */
  needsRequest: moment => moment.millis === 0 && moment.messages.length === 0
    && moment.nodes.some(node => node.moves.some(move => move.usual)),

  above(state) {
    const moment = beginner.moment(state, state.index);
    const broken = moment.rules.filter(rule => rule.finding === "broken").map(rule => rule.id);
    if (state.viewer >= 0) {
      const text = `You see only what ${moment.nodes[state.viewer].name} knows.`;
      fill(byId("facts"), text, () => [text]);
      fill(byId("requests"), "view", () => [element("button", {type: "button", "data-view": -1}, "See everything")]);
      return;
    }
    fill(byId("facts"), [moment.facts, broken], () => [moment.facts.length > 0 ? element("small", {}, "The checker sees:") : "",
      moment.facts.join(" "), element("span", {class: "error"}, broken.length > 0 ? " A rule is broken." : "")]);
    const requests = (state.exercise.kind === "tour" ? [] : moment.nodes).flatMap(node =>
      panels.moves(state, node.moves).filter(move => move.usual).map(move => [move, node.name + ": " + move.label]));
    fill(byId("requests"), requests, () => requests.map(([move, label]) => panels.button(move, label)));
    byId("requests").firstChild?.classList.toggle("main", panels.needsRequest(moment));
    if (broken.length > 0 && byId("verdict").className === "") {
      byId("checker").open = true;
    }
    panels.text("verdict", broken.length > 0 ? "✗ Broken rules: " + broken.join(", ") : "✓ No rule is broken");
    byId("verdict").className = broken.length > 0 ? "error" : "";
    const signs = {held: "✓ kept", broken: "✗ broken", waiting: "… waiting", open: "– not tested"};
    fill(byId("rules"), moment.rules, () => [...moment.rules].sort((one, other) => (other.finding === "broken") - (one.finding === "broken")).map(rule => element("li", {class: rule.finding},
      element("strong", {}, `${rule.id} ${signs[rule.finding]}. `), rule.sentence, rule.how === rule.sentence ? "" : " " + rule.how)));
  },

  /** Returns the sentences of a moment. A process sees only its own events, and no losses. */
  sentences(moment, viewer) {
    if (viewer >= 0) {
      return moment.events.filter(event => event.node === viewer && !["dropped", "paused", "resumed"].includes(event.kind)
        && !(event.kind === "note" && (event.message > 0 || /disk/.test(event.text)))).map(event => event.text.replace("a copy of ", "")).join(" ");
    }
    const isBroken = event => event.kind === "rule-broken";
    return [...moment.events].sort((one, other) => isBroken(other) - isBroken(one)).map(event => event.text).join(" ")
      || moment.caption[0].toUpperCase() + moment.caption.slice(1) + ".";
  },

  /** Lists the latest events. It keeps the rows that have not changed, because new text is slow to lay out. */
  log({run, index, viewer, exercise}) {
    const log = byId("log");
    const old = [...log.children];
    const row = at => {
      const moment = run.moments[at];
      const text = exercise.kind === "tour" && moment.note ? "" : panels.sentences(moment, viewer);
      const isBroken = viewer < 0 && moment.events.some(event => event.kind === "rule-broken");
      const kept = old.find(each => each.value === at && each.textContent === text);
      return text ? [kept ?? element("li", {value: at, class: isBroken ? "rule-broken" : ""}, text)] : [];
    };
    const rows = Array.from({length: Math.min(index + 1, panels.LOG_LENGTH)}, (unused, back) => row(index - back)).flat();
    old.filter(each => !rows.includes(each)).forEach(each => each.remove());
    rows.forEach((each, place) => log.children[place] === each || log.insertBefore(each, log.children[place] ?? null));
    byId("checker").hidden = viewer >= 0;
  },

  time({run, index, first, isPlaying, exercise}) {
    const slider = byId("slider");
    Object.assign(slider, {min: first, max: run.last, value: index});
    slider.setAttribute("aria-valuetext", `step ${index} of ${run.last}`);
    panels.text("clock", `step ${index} of ${run.last} · ${run.moments[index].millis} ms`);
    panels.text("play", isPlaying ? "Stop" : "Play");
    byId("back").setAttribute("aria-disabled", index === first);
    byId("past").hidden = index === run.last || exercise.kind === "tour";
  },

  explanation(protocol, name) {
    const line = synodLibrary.messages.map(each => each.split(" "))
      .find(([prefix, kind]) => protocol.startsWith(prefix) && kind === name);
    return line?.slice(2).join(" ") ?? "";
  },

  /** Opens the menu of a card or a chip. */
  menu(state, owner) {
    const moment = state.run.moments[state.index];
    const node = moment.nodes[owner.dataset.node];
    const message = moment.messages.find(each => String(each.number) === owner.dataset.message);
    const isKnown = state.viewer < 0 || String(state.viewer) === owner.dataset.node;
    const title = node ? `${node.name}, ${node.role}` : message.label;
    const lines = node ? (isKnown ? node.state : []) : [
      `From ${moment.nodes[message.from].name} to ${moment.nodes[message.to].name}. `
        + panels.explanation(state.run.protocol, message.name), message.obstacle];
    const buttons = panels.moves(state, (node ?? message).moves).map(move => panels.button(move, move.label));
    buttons.filter(() => message).forEach(button =>
      button.append(element("kbd", {"aria-hidden": true}, panels.KEYS[button.dataset.line.split(" ")[0]])));
    if (node && String(state.viewer) !== owner.dataset.node) {
      buttons.push(element("button", {type: "button", "data-view": owner.dataset.node}, `What does ${node.name} know?`));
    }
    const menu = byId("menu");
    menu.replaceChildren(
      element("header", {}, element("h2", {id: "menu-title"}, title),
        element("button", {type: "button", id: "close-menu", "aria-label": "Close"}, "×")),
      element("div", {id: "menu-text"}, ...lines.map(line => element("p", {}, line))),
      element("div", {class: "buttons"}, ...buttons));
    menu.setAttribute("aria-describedby", "menu-text");
    menu.hidden = false;
    const [stage, box] = [byId("stage").getBoundingClientRect(), owner.getBoundingClientRect()];
    // The state of the receiver stays visible.
    const isBelow = !state.stage.isLower[node ? owner.dataset.node : message.to];
    const left = box.left + box.width / 2 - stage.left - menu.offsetWidth / 2;
    menu.style.left = Math.max(4, Math.min(left, stage.width - menu.offsetWidth - 4)) + "px";
    menu.style.top = Math.max(-50, isBelow ? box.bottom - stage.top + 8 : box.top - stage.top - menu.offsetHeight - 8) + "px";
    buttons[0].focus({preventScroll: true});
  },

  /** Fills the list of all that can be opened. */
  choices() {
    const group = (label, options) => element("optgroup", {label}, ...options);
    const exercises = kind => synodLibrary.exercises.filter(each => each.kind === kind)
      .map(each => element("option", {value: each.name}, each.title));
    byId("choice").append(group("Tours", exercises("tour")), group("Challenges", exercises("challenge")),
      group("Free play", exercises("free")), group("Recorded runs", synodLibrary.scenarios
        .map(each => element("option", {value: "scenario=" + each.name}, /^title +(.*)/m.exec(each.scenario)[1]))));
  },
};
