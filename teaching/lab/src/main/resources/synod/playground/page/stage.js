"use strict";

const byId = id => document.getElementById(id);

/** Creates an element. Children are elements or plain text, never HTML: a link can contain any text. */
function element(tag, attributes, ...children) {
  const made = document.createElement(tag);
  Object.entries(attributes).forEach(([name, value]) => made.setAttribute(name, value));
  made.append(...children);
  return made;
}

const filledFrom = new WeakMap();

/** Replaces the children of an element, unless they were made from equal data. A step changes little, and layout is expensive. */
function fill(target, data, children) {
  const text = JSON.stringify(data);
  if (filledFrom.get(target) !== text) {
    filledFrom.set(target, text);
    target.replaceChildren(...children());
  }
}

/** Draws the processes in two rows, and the messages between them. It knows no protocol. */
class Stage {
  static MAX_MESSAGES = 40;
  static GAP = 4;

  constructor() {
    this.cards = [];
    this.chips = new Map();
    this.wires = new Map();
    this.pen = document.createElement("canvas").getContext("2d");
    this.stillness = matchMedia("(prefers-reduced-motion: reduce)");
    this.narrowness = matchMedia("(max-width: 54rem)");
    this.family = getComputedStyle(document.body).fontFamily;
  }

  /** Creates the cards. The processes with the role of the last one get the lower row, unless one row becomes too full. */
  reset(nodes) {
    let isLower = nodes.map(node => node.role === nodes.at(-1).role);
    const count = isLower.filter(Boolean).length;
    if (count === nodes.length || Math.max(count, nodes.length - count) > Math.max(3, Math.ceil(nodes.length / 2))) {
      isLower = nodes.map((node, index) => index >= Math.floor(nodes.length / 2));
    }
    this.isLower = isLower;
    this.cards = nodes.map((node, index) =>
      element("button", {type: "button", "data-node": index, "data-name": node.name, "aria-haspopup": "dialog"}));
    byId("upper").replaceChildren(...this.cards.filter((card, index) => !isLower[index]));
    byId("lower").replaceChildren(...this.cards.filter((card, index) => isLower[index]));
    byId("chips").replaceChildren();
    this.chips.clear();
  }

  /**
   * Draws a moment.
   *
   * @param before the moment before it, or undefined
   * @param viewer the index of the process whose view is shown, or -1
   * @param millis the duration of the animation; 0 for none
   */
  draw(moment, before, viewer, millis) {
    moment.nodes.forEach((node, index) => this.drawCard(moment, before, index, viewer));
    // A step seldom changes a size, and to measure would cost a second layout. The page draws again if a size changes.
    if (millis === 0) {
      this.measure();
    }
    const all = viewer < 0 ? moment.messages : [];
    const messages = all.slice(0, Stage.MAX_MESSAGES);
    const duration = this.stillness.matches ? 0 : millis;
    this.removeChips(moment, messages, duration);
    let places = null;
    for (let detail = 2; places === null; detail--) {
      places = this.place(messages, moment.nodes, detail);
    }
    const drawn = messages.filter(message => places.has(message.number));
    drawn.forEach(message => this.drawChip(message, moment.nodes, places.get(message.number), duration));
    this.removeChips(moment, drawn, 0);
    byId("wires").classList.toggle("many", drawn.length > 8);
    this.drawWires(drawn.map(message => this.wire(message, places.get(message.number))));
    return all.length - drawn.length;
  }

  drawCard(moment, before, index, viewer) {
    const node = moment.nodes[index];
    const isKnown = viewer < 0 || viewer === index;
    const marks = viewer < 0 ? node.marks.map(mark => mark === "down" ? "crashed" : mark) : [];
    if (viewer < 0 && node.side > 0) {
      const mates = moment.nodes.filter(other => other !== node && other.side === node.side).map(other => other.name);
      marks.push(mates.length === 1 ? "cut off with " + mates[0] : mates.length > 1 ? "on side " + (node.side + 1) : "cut off");
    }
    const answer = isKnown && moment.events.find(event => event.kind === "answered" && event.node === index);
    const reply = answer ? answer.text.slice(node.name.length).replace(/^:? | \(.*|\.$/g, "") : "";
    const heard = isKnown ? "" : moment.nodes[viewer].heard[index];
    const lines = isKnown ? node.summary : heard ? ["last heard:", heard] : ["nothing heard"];
    const isDown = isKnown && node.marks.includes("down");
    const card = this.cards[index];
    card.className = ["node", "t-" + (isKnown ? moment.tones[index] : "plain"), isKnown ? "" : "unknown", isDown ? "down" : "",
      viewer < 0 && node.side > 0 ? "cut" : "", isKnown && /^(leads|master)/.test(lines[0]) ? "leads" : ""].join(" ");
    const isNew = line => isKnown && before !== undefined && !before.nodes[index].summary.includes(line);
    card.setAttribute("aria-label", [node.name, node.role, ...marks, ...lines].join(", "));
    const timer = isKnown && moment.nodes.length > 1 ? [node.timerLeft, node.timerWhole] : [];
    fill(card, [lines, lines.map(isNew), reply, marks, timer], () => [
      element("span", {class: "who"}, element("b", {}, node.name), element("small", {}, node.role)),
      ...lines.map(line => element("span", {class: isNew(line) ? "line changed" : "line"}, line)),
      Stage.timer(...timer),
      element("span", {class: "marks"}, reply && element("span", {class: "answer"}, reply),
        ...marks.map(mark => element("span", {class: mark === "crashed" ? "down" : ""}, mark)))]);
  }

  /** Draws the next timer of a process as a bar that runs down. Without a timer it keeps its room, so that no card jumps. */
  static timer(left, whole) {
    return left === undefined ? element("span", {class: "timer"}) : element("span", {class: "timer"},
      element("progress", {value: left, max: Math.max(1, whole), "aria-label": "timer"}), `${left} ms`);
  }

  measure() {
    const air = byId("air");
    this.air = {left: 3, right: byId("stage").clientWidth - 3, top: air.offsetTop + 10, bottom: air.offsetTop + air.offsetHeight - 10};
    this.ports = this.cards.map((card, index) => ({
      x: card.offsetLeft + card.offsetWidth / 2,
      y: this.isLower[index] ? card.offsetTop : card.offsetTop + card.offsetHeight,
      width: card.offsetWidth,
    }));
  }

  /** Returns the text and the size of a chip. Detail 2 has the content, 1 the name, and 0 only the way. */
  label(message, nodes, detail) {
    const size = this.narrowness.matches ? 11 : 13;
    if (detail === 0) {
      return {title: nodes[message.from].name[0] + "→" + nodes[message.to].name[0], route: "", width: 3 * size + 4, height: 26};
    }
    const title = detail === 1 ? message.brief : message.label.length > 34 ? message.label.slice(0, 33) + "…" : message.label;
    const route = nodes[message.from].name + " → " + nodes[message.to].name + (message.held ? ", held" : "");
    this.pen.font = "600 " + size + "px " + this.family;
    const width = Math.max(this.pen.measureText(title).width, this.pen.measureText(route).width * .85);
    return {title, route, width: Math.ceil(width) + size + 3, height: 3 * size + 2};
  }

  /** Finds places that do not overlap. Returns null if the chips need less detail. A chip keeps its place if it can. */
  place(messages, nodes, detail) {
    const places = new Map();
    const layout = detail + " " + this.air.right + " " + this.air.top + " " + this.air.bottom;
    const isFree = box => box.x - box.width / 2 >= this.air.left && box.x + box.width / 2 <= this.air.right
      && box.y - box.height / 2 >= this.air.top && box.y + box.height / 2 <= this.air.bottom
      && [...places.values()].every(other => Math.abs(other.x - box.x) >= (other.width + box.width) / 2 + Stage.GAP
        || Math.abs(other.y - box.y) >= (other.height + box.height) / 2 + Stage.GAP);
    for (const message of messages) {
      const label = {...this.label(message, nodes, detail), layout};
      const old = this.chips.get(message.number)?.place;
      const box = {...label, x: old?.x, y: old?.y};
      let isPlaced = old?.layout === layout && isFree(box);
      for (const spot of isPlaced ? [] : this.spots(message, label, detail)) {
        Object.assign(box, spot);
        isPlaced = isFree(box);
        if (isPlaced) {
          break;
        }
      }
      if (isPlaced) {
        places.set(message.number, box);
      } else if (detail > 0) {
        return null;
      }
    }
    return places;
  }

  /** Yields the possible places of a chip: first on the direct way, then further and further to the sides. */
  * spots(message, label, detail) {
    const [from, to] = this.ends(message);
    const height = this.air.bottom - this.air.top;
    const rows = Math.max(1, Math.floor((height + Stage.GAP) / (label.height + Stage.GAP + 1)));
    const isAcross = this.isLower[message.from] !== this.isLower[message.to];
    // The arrows are furthest apart near the lower row, which has more processes.
    const wanted = !isAcross ? .25 : this.isLower[message.from] ? .3 : .7;
    const parts = Array.from({length: rows}, (unused, row) => (row + .5) / rows)
      .sort((one, other) => Math.abs(one - wanted) - Math.abs(other - wanted));
    for (let shift = 0; shift <= (detail === 0 ? 400 : 90); shift = shift > 0 ? -shift : 15 - shift) {
      for (const part of parts) {
        const y = this.isLower[message.from] ? this.air.bottom - part * height : this.air.top + part * height;
        const x = from.x + (to.x - from.x) * (isAcross ? part : .5) + shift;
        yield {x: Math.min(Math.max(x, this.air.left + label.width / 2 + 1), this.air.right - label.width / 2 - 1), y};
      }
    }
  }

  /** Returns both ends of the arrow of a message. Each end leans to the other one, so that arrows do not share a point. */
  ends(message) {
    const lean = (port, other, side) =>
      ({x: port.x + port.width * (.3 * (other.x - port.x) / this.air.right + side), y: port.y});
    const [from, to] = [this.ports[message.from], this.ports[message.to]];
    return [lean(from, to, -.07), lean(to, from, .07)];
  }

  /** Draws the arrows with this SVG, and keeps those that have not changed. */
  drawWires(sources) {
    for (const [source, group] of this.wires) {
      if (!sources.includes(source)) {
        group.remove();
        this.wires.delete(source);
      }
    }
    for (const source of sources.filter(each => !this.wires.has(each))) {
      const group = byId("wires").appendChild(document.createElementNS(byId("wires").namespaceURI, "g"));
      group.innerHTML = source;
      this.wires.set(source, group);
    }
  }

  /** Returns the SVG of an arrow through the chip. It contains only numbers and names of tones. */
  wire(message, place) {
    const [from, to] = this.ends(message);
    const bend = {x: 2 * place.x - (from.x + to.x) / 2, y: 2 * place.y - (from.y + to.y) / 2};
    const isAcross = this.isLower[message.from] !== this.isLower[message.to];
    const way = isAcross ? `L${place.x} ${place.y}L` : `Q${bend.x} ${bend.y} `;
    const last = isAcross ? place : bend;
    const angle = Math.atan2(to.y - last.y, to.x - last.x) * 180 / Math.PI;
    return `<path data-wire="${message.number}" class="t-${message.tone}${message.held ? " held" : ""}"`
      + ` d="M${from.x} ${from.y}${way}${to.x} ${to.y}"/>`
      + `<path class="head t-${message.tone}" d="M0 0-11-5v10z" transform="translate(${to.x} ${to.y}) rotate(${angle})"/>`;
  }

  static at(point, place) {
    return `translate(${point.x - place.width / 2}px, ${point.y - place.height / 2}px)`;
  }

  drawChip(message, nodes, place, duration) {
    const isNew = !this.chips.has(message.number);
    const chip = this.chips.get(message.number)?.chip
      ?? byId("chips").appendChild(element("button", {type: "button", "data-message": message.number, "aria-haspopup": "dialog"}));
    this.chips.set(message.number, {chip, place, message});
    chip.className = "chip t-" + message.tone + (message.held ? " held" : "");
    chip.setAttribute("aria-label", `${message.label}, from ${nodes[message.from].name} to ${nodes[message.to].name}`
      + (message.held ? ", held" : ""));
    fill(chip, [place.title, place.route], () => [place.title, element("small", {}, place.route)]);
    Object.assign(chip.style, {width: place.width + "px", height: place.height + "px", transform: Stage.at(place, place)});
    if (isNew && duration > 0) {
      chip.animate([{offset: 0, transform: Stage.at(this.ends(message)[0], place) + " scale(.4)", opacity: 0}],
        {duration: duration * .5, delay: duration * .4, fill: "backwards", easing: "ease-out"});
    }
  }

  /** Removes the chips of all other messages. A delivered one moves to its receiver, and a lost one fades. */
  removeChips(moment, messages, duration) {
    for (const [number, {chip, place, message}] of this.chips) {
      if (messages.some(each => each.number === number)) {
        continue;
      }
      this.chips.delete(number);
      const event = moment.events.find(each => each.message === number && (each.kind === "delivered" || each.kind === "dropped"));
      if (duration === 0 || event === undefined) {
        chip.remove();
        continue;
      }
      const isLost = event.kind === "dropped";
      chip.inert = true;
      chip.removeAttribute("data-message");
      chip.className += isLost ? " gone lost" : " gone";
      const end = isLost ? chip.style.transform : Stage.at(this.ends(message)[1], place) + " scale(.5)";
      chip.animate({transform: [chip.style.transform, end], opacity: [1, .9, 0]},
        {duration: duration * (isLost ? 1 : .5), easing: "ease-in"}).onfinish = () => chip.remove();
    }
  }

  /** Emphasizes the arrow of one message. */
  emphasize(number) {
    byId("wires").querySelectorAll("[data-wire]").forEach(wire => wire.classList.toggle("chosen", wire.dataset.wire === number));
  }
}
