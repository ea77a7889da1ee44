"use strict";

/** A run in the compiled engine, with the moments that the page has fetched. */
class Run {
  static MAX_LINK = 4000;

  /** Opens a scenario. Throws an error with the message of the engine if it cannot be played. */
  constructor(text, seed, conditions) {
    const opened = Run.ask("open", [seed, ...conditions].join(";") + "\n" + text);
    this.seed = seed;
    this.title = opened.title;
    this.protocol = opened.protocol;
    this.about = opened.about;
    this.moments = [];
    this.fetch(opened.size);
  }

  static ask(request, argument) {
    const answer = JSON.parse(synodEngine(request, String(argument)));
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
      const moment = Run.ask("moment", this.moments.length);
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
      Run.ask("back", index);
      this.moments.length = index + 1;
    }
  }

  move(line) {
    this.fetch(Run.ask("move", line).size);
  }

  /** Returns false if nothing has happened. */
  step() {
    const answer = Run.ask("step", "");
    this.fetch(answer.size);
    return !answer.quiet;
  }

  source(index) {
    return Run.ask("source", index).text;
  }

  /** Encodes a scenario for a link, so that it stays readable. */
  static encode(text) {
    return encodeURIComponent(text.trim()).replace(/%20/g, "+").replace(/(%0A)+/g, "/");
  }

  static decode(text) {
    return decodeURIComponent(text.replace(/\+/g, " ").replace(/\//g, "\n"));
  }
}
