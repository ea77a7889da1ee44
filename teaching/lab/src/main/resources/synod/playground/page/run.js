"use strict";

/** A run in the compiled engine, with the moments that the page has fetched. */
class Run {
  /** The promise of the engine, or null before the first run and after a failed download. */
  static loading = null;

  /** Loads the compiled script, and returns its engine. */
  static engine() {
    Run.loading ??= new Promise((resolve, reject) => {
      const script = document.head.appendChild(document.createElement("script"));
      script.onload = () => {
        synodStart([]);
        resolve(synodEngine);
      };
      script.onerror = () => {
        Run.loading = null;
        reject(new Error("engine.js did not load; check the connection and try again"));
      };
      script.src = "engine.js";
    });
    return Run.loading;
  }

  /** Opens a scenario. Throws an error with the message of the engine if it cannot be played. */
  constructor(engine, text, seed, conditions) {
    this.engine = engine;
    const opened = this.ask("open", [seed, ...conditions].join(";") + "\n" + text);
    this.seed = seed;
    this.title = opened.title;
    this.protocol = opened.protocol;
    this.about = opened.about;
    this.moments = [];
    this.fetch(opened.size);
  }

  ask(request, argument) {
    const answer = JSON.parse(this.engine(request, String(argument)));
    if (answer.error !== undefined) {
      throw new Error(answer.error);
    }
    return answer;
  }

  get last() {
    return this.moments.length - 1;
  }

  fetch(size) {
    while (this.moments.length < size) {
      const moment = this.ask("moment", this.moments.length);
      // A process keeps the colour of its last change of state.
      moment.tones = this.moments.at(-1)?.tones.slice() ?? moment.nodes.map(() => "plain");
      for (const event of moment.events.filter(each => each.kind === "state" || each.kind === "crashed")) {
        moment.tones[event.node] = event.tone;
      }
      moment.note = moment.events.find(event => event.kind === "note" && event.node < 0)?.text;
      this.moments.push(moment);
    }
  }

  /** Forgets the moments after this one. */
  backTo(index) {
    if (index < this.last) {
      this.ask("back", index);
      this.moments.length = index + 1;
    }
  }

  move(line) {
    this.fetch(this.ask("move", line).size);
  }

  /** Returns false if nothing has happened. */
  step() {
    const answer = this.ask("step", "");
    this.fetch(answer.size);
    return !answer.quiet;
  }

  /** Returns the whole run as a scenario, with these paragraphs as its description. */
  source(about) {
    return about.map(paragraph => `text ${paragraph}\n`).join("") + this.ask("source", this.last).text;
  }

  /** Encodes a scenario for a link, so that it stays readable. */
  static encode(text) {
    return encodeURIComponent(text.trim()).replace(/%20/g, "+").replace(/(%0A)+/g, "/");
  }

  static decode(text) {
    return decodeURIComponent(text.replace(/\+/g, " ").replace(/\//g, "\n"));
  }
}
