"use strict";

/** The state of the page, and its reactions to the person. */
const page = {
  STEP_MILLIS: 1100,
  LOG_DELAY_MILLIS: 40,
  NO_EXERCISE: {name: "", kind: "", goals: [], misses: [], without: [], hints: []},

  stage: new Stage(),
  run: null,
  exercise: null,
  /** The shown moment, the moment to which Reset returns, and the earliest one that the person may see. */
  index: 0, start: 0, first: 0,
  /** The process whose view is shown, or -1. */
  viewer: -1,
  /** The part of a link that opens the run, as long as the person has not changed it. */
  origin: "",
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

  /** Opens #NAME, #scenario=NAME or #run=TEXT. A run may follow a name, and may have &seed=N. A scenario may have &step=N. */
  async openLink(hash) {
    const parts = new Map(hash.split("&").map(part => [part.split("=")[0], part.slice(part.indexOf("=") + 1)]));
    const exercise = synodLibrary.exercises.find(each => parts.has(each.name));
    const recorded = synodLibrary.scenarios.find(each => each.name === parts.get("scenario"));
    if (!exercise && !recorded && !parts.has("run")) {
      throw new Error("the link names no challenge, protocol or recorded run of this site");
    }
    const text = parts.has("run") ? Run.decode(parts.get("run")) : null;
    await page.open(exercise ?? page.NO_EXERCISE, (exercise ?? recorded)?.scenario ?? text, text, parts.get("seed") ?? "0", hash);
    // The page of a scenario counts only the steps with events.
    const step = page.run?.moments.filter(moment => moment.events.length > 0)[parts.get("step") - 1];
    if (recorded && step) {
      page.show(page.run.moments.indexOf(step));
    }
  },

  /** Opens a scenario. If `continued` is not null, it is the same scenario with further moves, and opens at its end. */
  async open(exercise, scenario, continued, seed, origin) {
    if (!/^-?\d{1,18}$/.test(seed)) {
      throw new Error(`expected a whole number as the seed, found "${seed}"`);
    }
    const conditions = [...exercise.goals, ...exercise.misses].map(each => each.expectation);
    const opening = ++page.openings;
    document.body.setAttribute("aria-busy", "true");
    const engine = await Run.engine().finally(() => document.body.removeAttribute("aria-busy"));
    if (opening !== page.openings) {
      return;
    }
    // The engine keeps the old run if the text has an error, so the person's text comes first.
    let run = new Run(engine, continued ?? scenario, seed, conditions);
    let {about, last: start} = run;
    if (continued !== null && exercise.name) {
      ({about, last: start} = new Run(engine, scenario, seed, conditions));
      run = new Run(engine, continued, seed, conditions);
    }
    run.about = about;
    start = Math.min(run.last, exercise.kind === "tour" ? Math.max(0, run.moments.findIndex(moment => moment.note))
      : exercise.name ? start : 0);
    page.stop();
    page.closeMenu();
    Object.assign(page, {run, exercise, start, origin, scenario, viewer: -1, isChanged: false, leftTourAt: -1,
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

  openText(text) {
    const seed = /^# seed (\S+)/m.exec(text)?.[1] ?? byId("seed").value.trim();
    page.tryToOpen(async () => {
      await page.open(page.NO_EXERCISE, text, null, seed, "");
      page.changed();
    });
  },

  /** Returns the link to the run up to a moment, or null if it is too long. */
  link(index) {
    const name = page.exercise.kind === "tour" ? "" : page.exercise.name;
    const hash = [name, page.run.seed === "0" ? "" : "seed=" + page.run.seed, "run=" + Run.encode(page.run.source(index))]
      .filter(Boolean).join("&");
    return hash.length > Run.MAX_LINK ? null : location.href.split("#")[0] + "#" + hash;
  },

  /** Puts the run into the address. Browsers limit the rate of such changes. */
  changed() {
    page.isChanged = true;
    clearTimeout(page.addressTimer);
    page.addressTimer = setTimeout(() => history.replaceState(null, "",
      (page.isChanged && page.link(page.run.last)) || "#" + page.origin), 400);
  },

  share() {
    const link = page.link(page.index);
    const seed = page.run.seed === "0" ? "" : page.run.seed;
    const text = (seed ? `# seed ${seed}\n` : "") + page.run.source(page.index);
    byId("link").value = link ?? "";
    byId("link-row").hidden = byId("copy").hidden = link === null;
    byId("too-long").hidden = link !== null;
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

  /** Changes the run after the shown moment. Returns false if the engine refuses. */
  change(action) {
    try {
      page.run.backTo(page.index);
      action();
      page.changed();
    } catch (error) {
      page.stop();
      page.say("Not possible: " + error.message, true);
      return false;
    }
    if (page.exercise.kind === "tour") {
      // The texts of the tour do not fit a changed run.
      page.exercise = synodLibrary.exercises.find(each => each.name === page.run.protocol);
      page.run.about = ["You have changed the run, and can now play freely.",
        "Step runs the next event, and Play keeps going. Back and the slider rewind. Help explains the terms."];
      page.leftTourAt = page.index;
      panels.heading(page);
    }
    return true;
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
    const [name] = page.origin.split("&");
    const hints = [...byId("hints").children];
    if (synodLibrary.exercises.some(each => each.name === name) || name.startsWith("scenario=")) {
      await page.openLink(name);
      history.replaceState(null, "", "#" + name);
    } else {
      await page.open(page.NO_EXERCISE, page.scenario, null, page.run.seed, page.origin);
      page.changed();
    }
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
    const follow = () => {
      clearTimeout(page.addressTimer);
      page.tryToOpen(() => page.openLink(location.hash.slice(1) || "first-value"));
    };
    addEventListener("hashchange", follow);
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
    follow();
  },
};

page.begin();
