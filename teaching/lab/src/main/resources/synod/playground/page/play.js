"use strict";

/** The state of the page, and its reactions to the person. */
const page = {
  STEP_MILLIS: 1100,
  LOG_DELAY_MILLIS: 40,
  ADDRESS_MILLIS: 400,
  /** Chats and mail programs may cut a longer link. */
  SAFE_LINK_LENGTH: 4000,
  NO_EXERCISE: {name: "", kind: "", goals: [], misses: [], without: [], hints: []},
  AFTER_TOUR: ["You have changed the run, and can now play freely.",
    "Step runs the next event, and Play keeps going. Back and the slider rewind. Help explains the terms."],

  stage: new Stage(),
  run: null,
  exercise: null,
  /** The shown moment, the moment to which Reset returns, and the earliest one that the person may see. */
  index: 0, start: 0, first: 0,
  /** The process whose view is shown, or -1. */
  viewer: -1,
  /** The part of a link that names the exercise or the recorded run; empty for a scenario of the person. */
  origin: "",
  /** True if the origin alone does not open the run. */
  isChanged: false,
  /** The moment at which the person has left the tour, or -1. */
  leftTourAt: -1,
  isPlaying: false,
  /** Counts the attempts to open a run. An attempt ends if a later one has begun while its script was loading. */
  openings: 0,
  timer: 0,
  addressTimer: 0,
  logTimer: 0,
  /** The card or chip whose menu is open. */
  owner: null,

  // ---- opening and sharing

  /**
   * Opens a link. It has NAME or scenario=NAME, or run=TEXT, or both. It may also have the seed, the length of the text, the shown moment
   * (at), the moment at which the person has left a tour (left), and the process whose view is shown. A scenario may have a step.
   */
  async openLink(hash) {
    // A link from a text can take the punctuation after it along. The length marks the end of a run.
    const link = hash.includes("run=") ? hash : hash.replace(/[.,;:!?)\]]+$/, "");
    const parts = new Map(link.split("&").map(part => [part.split("=")[0], part.slice(part.indexOf("=") + 1)]));
    const number = name => /^\d+$/.test(parts.get(name)) ? Number(parts.get(name)) : null;
    const exercise = synodLibrary.exercises.find(each => parts.has(each.name));
    const recorded = synodLibrary.scenarios.find(each => each.name === parts.get("scenario"));
    if (!exercise && !recorded && !parts.has("run")) {
      throw new Error("the link names no challenge, protocol or recorded run of this site");
    }
    const text = parts.has("run") ? Run.decode(parts.get("run")).slice(0, number("length") ?? undefined) : null;
    if ((text ?? "").length < number("length")) {
      throw new Error("the end of the run is missing");
    }
    const origin = exercise?.name ?? (recorded ? "scenario=" + recorded.name : "");
    if (!await page.open(exercise ?? page.NO_EXERCISE, (exercise ?? recorded)?.scenario ?? text, text, parts.get("seed") ?? "0", origin)) {
      return;
    }
    const {moments, last} = page.run;
    if (exercise?.kind === "tour" && number("left") !== null) {
      page.leaveTour(Math.min(number("left"), last));
    }
    page.viewer = number("view") in moments[0].nodes ? number("view") : -1;
    // The page of a scenario counts only the steps with events.
    const step = recorded && moments.filter(moment => moment.events.length > 0)[parts.get("step") - 1];
    const index = step ? moments.indexOf(step) : Math.max(page.first, Math.min(number("at") ?? page.index, last));
    if (index !== page.index || page.viewer >= 0 || page.leftTourAt >= 0) {
      page.show(index);
    }
  },

  /**
   * Opens a scenario. If `continued` is not null, it is the same scenario with further moves, and opens at its end. Returns false if a
   * later attempt has replaced this one.
   */
  async open(exercise, scenario, continued, seed, origin) {
    if (!/^-?\d{1,18}$/.test(seed)) {
      throw new Error(`expected a whole number as the seed, found "${seed}"`);
    }
    const conditions = [...exercise.goals, ...exercise.misses].map(each => each.expectation);
    const opening = ++page.openings;
    document.body.setAttribute("aria-busy", "true");
    const engine = await Run.engine().finally(() => document.body.removeAttribute("aria-busy"));
    if (opening !== page.openings) {
      return false;
    }
    // The engine keeps the old run if the text has an error, so the person's text comes first.
    let run = new Run(engine, continued ?? scenario, seed, conditions);
    let {about, last: start} = run;
    if (continued !== null && origin) {
      const original = new Run(engine, scenario, seed, conditions);
      run = new Run(engine, continued, seed, conditions);
      start = original.last;
      // A link can name free play, and have a run that began as a tour with other processes.
      about = original.title === run.title ? original.about : page.AFTER_TOUR;
    }
    run.about = about;
    start = Math.min(run.last, exercise.kind === "tour" ? Math.max(0, run.moments.findIndex(moment => moment.note))
      : exercise.name ? start : 0);
    page.stop();
    page.closeMenu();
    Object.assign(page, {run, exercise, start, origin, scenario, viewer: -1, isChanged: continued !== null || !origin, leftTourAt: -1,
      first: exercise.kind === "free" ? 0 : start});
    page.stage.reset(run.moments[0].nodes);
    panels.heading(page);
    page.show(continued === null ? start : run.last);
    if (continued === null) {
      page.say(exercise.kind === "tour" ? "Press Next."
        : exercise.name && panels.needsRequest(run.moments[start]) ? `Start with "${byId("requests").firstChild.textContent}".`
        : exercise.name ? "Select a message or a process to act on it. Or press Play, and the network delivers everything in order."
          : "Press Play or Step to watch this run. At any step, select a message or a process to change it.");
    }
    scrollTo(0, 0);
    return true;
  },

  /** Runs an action that opens something, and shows its error in the dialog. */
  async tryToOpen(action) {
    try {
      await action();
      panels.text("open-error", "");
      byId("open").close();
    } catch (error) {
      panels.text("open-error", "This cannot be opened. A link may have been cut short. Details: " + error.message);
      byId("open").open || byId("open").showModal();
      if (page.run === null) {
        await page.openLink("paxos");
      }
    }
  },

  /** Opens a scenario. A saved run has the other parts of its link in a comment. */
  openText(text) {
    const seed = /^# seed (\S+)/m.exec(text)?.[1] ?? byId("seed").value.trim();
    const state = /^# playground (\S+)/m.exec(text)?.[1];
    page.tryToOpen(async () => {
      await (state ? page.openLink(`${state}&seed=${seed}&run=${Run.encode(text)}`) : page.open(page.NO_EXERCISE, text, null, seed, ""));
      history.pushState(null, "", "#" + page.hash());
    });
  },

  /** Returns the parts of a link that tell where the run comes from, and what the page shows of it. */
  state(usualIndex) {
    return [page.origin, page.leftTourAt >= 0 && "left=" + page.leftTourAt, page.index !== usualIndex && "at=" + page.index,
      page.viewer >= 0 && "view=" + page.viewer].filter(Boolean);
  },

  /** Returns the whole run as a scenario. The site has the description of its own runs. */
  source: () => page.run.source(page.origin ? [] : page.run.about),

  /** Returns the end of the link to the whole run. The run comes last, so that its length shows if a program has cut the link. */
  hash() {
    const parts = page.state(page.isChanged ? page.run.last : page.start);
    if (page.run.seed !== "0") {
      parts.push("seed=" + page.run.seed);
    }
    if (page.isChanged) {
      const run = Run.encode(page.source());
      parts.push("length=" + Run.decode(run).length, "run=" + run);
    }
    return parts.join("&");
  },

  /** Puts the run into the address soon. Browsers limit the rate of such changes. */
  updateAddress() {
    page.addressTimer ||= setTimeout(() => {
      page.addressTimer = 0;
      history.replaceState(null, "", "#" + page.hash());
    }, page.ADDRESS_MILLIS);
  },

  share() {
    const link = location.href.split("#")[0] + "#" + page.hash();
    const seed = page.run.seed === "0" ? "" : page.run.seed;
    const state = page.state(null).join("&");
    const text = `# seed ${page.run.seed}\n# playground ${state}\n` + page.source();
    byId("link").value = link;
    byId("long-link").hidden = link.length <= page.SAFE_LINK_LENGTH;
    byId("source").value = text;
    byId("save").href = "data:text/plain;charset=utf-8," + encodeURIComponent(text);
    panels.text("command", "bin/synod lab run.lab" + (seed ? " --seed " + seed : ""));
    panels.text("copied", "");
  },

  async copy() {
    byId("link").select();
    try {
      await navigator.clipboard.writeText(byId("link").value);
      panels.text("copied", "Copied.");
    } catch (error) {
      panels.text("copied", "The browser refuses. The link is selected: copy it yourself.");
    }
  },

  // ---- showing

  say(text, isError) {
    panels.text("caption", text);
    byId("caption").className = isError ? "error" : "";
  },

  /** Shows a moment. With `millis`, it follows the shown one and is animated. */
  show(index, millis = 0) {
    const moment = page.run.moments[index];
    const before = page.run.moments[index - 1];
    const isNext = millis > 0 && index === page.index + 1;
    const focused = document.activeElement;
    page.index = index;
    page.updateAddress();
    panels.task(page);
    panels.above(page);
    logs.draw(beginner.moment(page, index), page.viewer);
    panels.time(page);
    if (isNext) {
      // The list is a large part of the work, so it gets a frame of its own.
      page.logTimer ||= setTimeout(() => {
        page.logTimer = 0;
        panels.log(page);
      }, page.LOG_DELAY_MILLIS);
    } else {
      panels.log(page);
    }
    const later = before && moment.events.length > 0 && moment.millis - before.millis >= 20 ? `${moment.millis - before.millis} ms later: ` : "";
    const isTold = page.exercise.kind === "tour" && moment.note;
    page.say(isTold ? "Press Next to continue." : later + (panels.sentences(moment, page.viewer) || "This process notices nothing."));
    const left = page.drawStage(isNext ? millis : 0);
    byId("idle").className = left > 0 ? "more" : "";
    panels.text("idle", page.viewer >= 0 ? "No process can see the network." : left > 0 ? `${left} newer messages are not drawn.`
      : moment.messages.length === 0 ? "No message is in transit." : "");
    if (focused !== document.body && (!focused.isConnected || focused.inert || focused.hidden)) {
      const next = byId("tour").hidden ? byId("chips").querySelector("[data-message]") : byId("tour-end");
      (next ?? byId("step")).focus({preventScroll: true});
    }
  },

  /** Draws the processes and messages of the shown moment. Returns the number of messages that found no room. */
  drawStage(millis) {
    const left = page.stage.draw(beginner.moment(page, page.index), beginner.moment(page, page.index - 1), page.viewer, millis);
    beginner.drawClient(page);
    return left;
  },

  /** Shows a later moment, and draws attention to a challenge that it decides. Returns true if it does. */
  showLater(index, millis) {
    const wasDecided = panels.outcome(page) !== null;
    const steps = index - page.index;
    page.show(index, millis);
    page.revealStage();
    if (steps > 1) {
      page.say(`${steps} steps have passed. Back and the slider show them. ` + (page.viewer < 0 ? page.run.moments[index].facts.join(" ") : ""));
    }
    if (wasDecided || panels.outcome(page) === null) {
      return false;
    }
    if (panels.outcome(page).isWon) {
      progress.add(page.exercise.name);
    }
    byId("result").focus({preventScroll: true});
    byId("result").scrollIntoView({block: "nearest"});
    return true;
  },

  /** Scrolls to the stage on a phone, where the task and the stage do not fit on the screen together. */
  revealStage() {
    if (page.stage.narrowness.matches && page.exercise.kind !== "tour" && byId("board").getBoundingClientRect().top > 1) {
      byId("board").scrollIntoView();
    }
  },

  openMenu(owner) {
    const wasOpen = page.owner === owner;
    page.stop();
    page.closeMenu();
    if (!wasOpen) {
      page.owner = owner;
      owner.setAttribute("aria-expanded", "true");
      page.stage.emphasize(owner.dataset.message);
      page.revealStage();
      panels.menu(page, owner);
    }
  },

  closeMenu() {
    if (byId("menu").contains(document.activeElement)) {
      page.owner.focus({preventScroll: true});
    }
    page.owner?.removeAttribute("aria-expanded");
    page.owner = null;
    page.stage.emphasize(null);
    byId("menu").hidden = true;
  },

  // ---- moves and time

  /** Changes the run after the shown moment. Returns false if the engine refuses; the later moments are then gone too. */
  change(action) {
    page.isChanged = true;
    page.updateAddress();
    if (page.exercise.kind === "tour") {
      page.leaveTour(page.index);
    }
    try {
      page.run.backTo(page.index);
      action();
      return true;
    } catch (error) {
      page.stop();
      page.show(page.index);
      page.say("Not possible: " + error.message, true);
      return false;
    }
  },

  /** Turns a tour into free play, because its texts do not fit a changed run. */
  leaveTour(index) {
    page.exercise = synodLibrary.exercises.find(each => each.name === page.run.protocol);
    page.run.about = page.AFTER_TOUR;
    page.leftTourAt = index;
    panels.heading(page);
  },

  move(line) {
    if (page.change(() => page.run.move(line))) {
      page.showLater(page.run.last, 600);
    }
  },

  /** Goes one step forward. Returns true if Play should continue. */
  step(millis) {
    const request = byId("requests").querySelector("[data-line]");
    if (page.index === page.run.last && request && panels.needsRequest(page.run.moments[page.index])) {
      page.move(request.dataset.line);
      return true;
    }
    let isBusy = true;
    if (page.index === page.run.last && !page.change(() => isBusy = page.run.step())) {
      return false;
    }
    const isDecided = page.index < page.run.last && page.showLater(page.index + 1, millis);
    if (!isBusy) {
      page.say("Nothing more happens by itself. It is your turn: select a process or a message.");
    }
    const moment = page.run.moments[page.index];
    const breaksRule = page.exercise.goals.length === 0 && moment.events.some(event => event.kind === "rule-broken");
    if (breaksRule && page.isPlaying) {
      page.say("Play has stopped. " + byId("caption").textContent, true);
    }
    return isBusy && !isDecided && !breaksRule && !(page.exercise.kind === "tour" && moment.note);
  },

  play() {
    const moment = page.run.moments[page.index];
    const isRecorded = page.index < page.run.last;
    // Many messages of the same kind need less time each.
    const millis = page.STEP_MILLIS / Number(byId("speed").value) / (1 + Math.min(moment.messages.length, 16) / 4);
    page.isPlaying = true;
    if (page.step(millis) && !(isRecorded && page.index === page.run.last)) {
      page.timer = setTimeout(page.play, page.run.moments[page.index].note ? 3 * millis : millis);
    } else {
      page.stop();
    }
  },

  stop() {
    clearTimeout(page.timer);
    if (page.isPlaying) {
      page.isPlaying = false;
      panels.time(page);
      panels.task(page);
    }
  },

  /** Returns the index of the next or previous part of the tour. */
  part(direction) {
    let at = page.index + direction;
    while (at > page.first && at < page.run.last && !page.run.moments[at].note) {
      at += direction;
    }
    return Math.max(page.first, Math.min(at, page.run.last));
  },

  async reset() {
    const hints = [...byId("hints").children];
    await (page.origin ? page.openLink(`${page.origin}&seed=${page.run.seed}`)
      : page.open(page.NO_EXERCISE, page.scenario, null, page.run.seed, ""));
    byId("hints").append(...hints);
    panels.task(page);
  },

  // ---- input

  /** The reactions to buttons, by their ids. Each gets true if Play was running. */
  buttons: {
    "back": () => page.show(Math.max(page.first, page.index - 1)),
    "step": () => page.step(600),
    "play": wasPlaying => wasPlaying || page.play(),
    "reset": () => page.reset(),
    "retry": () => page.reset(),
    "resume": async () => {
      const index = page.leftTourAt;
      await page.reset();
      page.show(index);
    },
    "forget": () => page.change(() => {}) && page.show(page.index),
    "tour-next": wasPlaying => wasPlaying ? page.show(page.part(1)) : page.play(),
    "tour-back": () => page.show(page.part(-1)),
    "hint": () => {
      byId("hints").append(element("li", {}, page.exercise.hints[byId("hints").children.length]));
      panels.task(page);
      if (byId("hint").hidden) {
        byId("hints").focus();
      }
    },
    "show-open": () => byId("open").showModal(),
    "show-help": () => byId("help").showModal(),
    "show-share": () => {
      page.share();
      byId("share").showModal();
    },
    "copy": () => page.copy(),
    "open-text": () => page.openText(byId("text").value),
    "open-choice": () => page.tryToOpen(async () => {
      await page.openLink(byId("choice").value);
      history.pushState(null, "", "#" + page.origin);
    }),
  },

  press(button) {
    const wasPlaying = page.isPlaying;
    page.stop();
    page.closeMenu();
    if (button.dataset.line) {
      page.move(button.dataset.line);
    } else if (button.dataset.view) {
      page.viewer = Number(button.dataset.view);
      page.show(page.index);
    } else {
      page.buttons[button.id]?.(wasPlaying);
    }
  },

  onClick(event) {
    if (page.run === null) {
      return;
    }
    const button = event.target.closest("button");
    if (button?.matches(".node, .chip")) {
      page.openMenu(button);
    } else if (button) {
      page.press(button);
    } else if (!byId("menu").contains(event.target)) {
      page.closeMenu();
    }
  },

  onKey(event) {
    if (page.run === null || event.ctrlKey || event.altKey || event.metaKey || event.target.closest("dialog, input, select, textarea")) {
      return;
    }
    const key = event.key.length === 1 ? event.key.toLowerCase() : event.key;
    const id = {ArrowLeft: "back", ArrowRight: "step", p: "play"}[key];
    const number = (page.owner ?? event.target).dataset.message;
    const move = page.run.moments[page.index].messages.find(each => String(each.number) === number)
      ?.moves.find(each => panels.KEYS[each.line.split(" ")[0]] === key.toUpperCase());
    if (id || move) {
      page.press(id ? byId(id) : panels.button(move, ""));
    } else if (key === "m" || key === "n") {
      page.closeMenu();
      const all = [...document.querySelectorAll(key === "m" ? "[data-message]" : "[data-node]")];
      all[(all.indexOf(document.activeElement) + 1) % all.length]?.focus();
    } else if (key === "Escape" && page.owner === null && page.viewer >= 0) {
      page.press(byId("requests").firstChild);
    } else if (key === "Escape") {
      page.closeMenu();
    } else {
      return;
    }
    event.preventDefault();
  },

  begin() {
    panels.choices();
    const follow = address => {
      page.stop();
      clearTimeout(page.addressTimer);
      page.addressTimer = 0;
      page.tryToOpen(() => page.openLink(new URL(address).hash.slice(1) || "first-value"));
    };
    addEventListener("hashchange", event => follow(event.newURL));
    const sizes = new ResizeObserver(() => page.run && page.drawStage(0));
    ["stage", "upper", "air", "lower"].forEach(id => sizes.observe(byId(id)));
    document.addEventListener("click", page.onClick);
    document.addEventListener("keydown", page.onKey);
    byId("chips").addEventListener("pointerover", event => page.stage.emphasize(event.target.closest(".chip")?.dataset.message));
    byId("slider").addEventListener("input", event => {
      const index = Number(event.target.value);
      page.stop();
      page.closeMenu();
      page.show(index);
    });
    byId("file").addEventListener("change", async event => {
      page.openText(await event.target.files[0].text());
      event.target.value = "";
    });
    follow(location.href);
  },
};

page.begin();
