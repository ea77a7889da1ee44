(function () {
  "use strict";
  const MILLIS_PER_STEP = 2000;

  const run = JSON.parse(document.getElementById("run").textContent);
  const slider = document.getElementById("step");
  const play = document.getElementById("play");
  const caption = document.getElementById("caption");
  const states = document.getElementById("states");
  const figure = document.querySelector("figure");
  if (matchMedia("(max-width: 600px)").matches) {
    figure.replaceChildren(document.getElementById("narrow").content);
  } else {
    figure.style.setProperty("--least", figure.dataset.least);
  }
  const picture = figure.querySelector("svg");
  const rows = Array.from(picture.querySelectorAll(".row"));
  const parts = Array.from(picture.querySelectorAll("[data-step]:not(.row)"));
  const stillness = matchMedia("(prefers-reduced-motion: reduce)");
  const last = run.steps.length - 1;
  if (last < 0) {
    return;
  }

  // Later steps stay faintly visible.
  const veil = document.createElementNS(picture.namespaceURI, "rect");
  veil.setAttribute("class", "veil");
  veil.setAttribute("width", "100%");
  picture.append(veil);

  // The names of the processes stay visible while the page scrolls.
  const names = picture.querySelector(".names");
  picture.append(names);
  function pinNames() {
    const seen = picture.getBoundingClientRect();
    const height = picture.viewBox.baseVal.height;
    const hidden = Math.max(0, -seen.top) * height / seen.height;
    names.setAttribute("transform", "translate(0 " + Math.min(hidden, height - 40) + ")");
  }
  window.addEventListener("scroll", pinNames, { passive: true });
  window.addEventListener("resize", pinNames);

  function cover(row) {
    const top = Number(row.getAttribute("y")) + Number(row.getAttribute("height"));
    veil.setAttribute("y", String(top));
    veil.setAttribute("height", String(Math.max(0, picture.viewBox.baseVal.height - top)));
  }

  // Text only ever enters the page as text.
  function element(name, text) {
    const made = document.createElement(name);
    made.textContent = text;
    return made;
  }

  function describe(step) {
    const now = run.steps[step];
    const before = step > 0 ? run.steps[step - 1] : now;
    caption.textContent = now.caption;
    slider.setAttribute("aria-valuetext", now.caption);
    states.replaceChildren(...run.nodes.map((node, i) => {
      const box = document.createElement("div");
      box.append(element("dt", node), ...now.states[i].map((line) => element("dd", line)));
      if (now.states[i].join("\n") !== before.states[i].join("\n")) {
        box.className = "changed";
      }
      return box;
    }));
  }

  // Scrolls the page if the row is hidden, for example below the panel.
  function follow(row) {
    const seen = row.getBoundingClientRect();
    const panel = document.querySelector("aside").getBoundingClientRect();
    const below = panel.top > window.innerHeight / 3 ? panel.top : window.innerHeight;
    if (seen.top < 60 || seen.bottom > below - 20) {
      window.scrollBy({ top: seen.top - below / 3, behavior: stillness.matches ? "auto" : "smooth" });
    }
    followProcess(row);
  }

  // On a narrow screen the picture scrolls sideways to the process of the step.
  function followProcess(row) {
    const dot = picture.querySelector(".step[data-step='" + row.dataset.step + "'] .dot");
    if (dot !== null) {
      const frame = picture.parentElement;
      const left = dot.getBoundingClientRect().left - frame.getBoundingClientRect().left;
      if (left < 40 || left > frame.clientWidth - 60) {
        frame.scrollBy({ left: left - frame.clientWidth / 2, behavior: stillness.matches ? "auto" : "smooth" });
      }
    }
  }

  // Browsers limit how often a page may change its address, so a fast slider changes it once.
  let writing = 0;
  function remember(step) {
    // On the site, the playground opens at the same step.
    const link = document.getElementById("playground");
    if (link !== null) {
      link.hash = link.hash.split("&")[0] + "&step=" + (step + 1);
    }
    clearTimeout(writing);
    writing = setTimeout(() => history.replaceState(null, "", "#step=" + (step + 1)), 150);
  }

  const at = () => Number(slider.value);

  function show(step) {
    slider.value = String(Math.min(Math.max(step, 0), last));
    describe(at());
    for (const row of rows) {
      row.classList.toggle("now", Number(row.dataset.step) === at());
    }
    for (const part of parts) {
      const from = Number(part.dataset.step);
      const to = part.dataset.end === undefined ? from : Number(part.dataset.end);
      part.classList.toggle("after", from > at());
      part.classList.toggle("under-way", from <= at() && to > at());
    }
    cover(rows[at()]);
  }

  let timer = 0;
  function pause() {
    clearInterval(timer);
    timer = 0;
    play.textContent = "Play";
  }

  function go(step) {
    show(step);
    follow(rows[at()]);
    remember(at());
  }

  function advance() {
    go(at() + 1);
    if (at() === last) {
      pause();
    }
  }

  function toggle() {
    if (timer !== 0) {
      pause();
      return;
    }
    play.textContent = "Pause";
    timer = setInterval(advance, MILLIS_PER_STEP);
    if (at() === last) {
      go(0);
    } else {
      advance();
    }
  }

  function jump(step) {
    pause();
    go(step);
  }

  play.addEventListener("click", toggle);
  slider.addEventListener("input", () => jump(at()));
  document.getElementById("back").addEventListener("click", () => jump(at() - 1));
  document.getElementById("on").addEventListener("click", () => jump(at() + 1));
  picture.addEventListener("click", (event) => {
    const row = rows.find((each) => event.clientY < each.getBoundingClientRect().bottom);
    jump(row === undefined ? last : Number(row.dataset.step));
  });
  document.addEventListener("keydown", (event) => {
    if (event.altKey || event.ctrlKey || event.metaKey) {
      return;
    }
    if (event.key === " ") {
      // On a button or a summary the space bar already has a meaning.
      if (!event.target.closest("button, summary")) {
        event.preventDefault();
        toggle();
      }
      return;
    }
    const goal = { ArrowLeft: at() - 1, ArrowRight: at() + 1, Home: 0, End: last }[event.key];
    if (goal !== undefined) {
      event.preventDefault();
      jump(goal);
    }
  });

  // An address that ends in #step=5 opens the fifth step.
  const linked = (address) => Number((/#step=(\d+)$/.exec(address) || [])[1]) || 0;
  // The delayed change in remember() can replace the address before this event arrives.
  window.addEventListener("hashchange", (event) => jump(linked(event.newURL) - 1));
  show(linked(location.hash) - 1);
  if (linked(location.hash) > 0) {
    rows[at()].scrollIntoView({ block: "center" });
    followProcess(rows[at()]);
  }
})();
