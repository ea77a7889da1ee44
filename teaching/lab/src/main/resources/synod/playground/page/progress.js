"use strict";

/** Remembers the solved challenges in this browser, and marks them on the first page. */
const progress = {
  solved() {
    try {
      return (localStorage.getItem("synod-solved") ?? "").split(" ");
    } catch (error) {
      // The browser forbids storage. The site then works without ticks.
      return [];
    }
  },

  add(name) {
    try {
      localStorage.setItem("synod-solved", [...new Set([...progress.solved(), name])].join(" "));
    } catch (error) {
      console.info("This browser does not store the progress.", error);
    }
  },
};

addEventListener("pageshow", () => {
  const cards = [...document.querySelectorAll("ol.cards a")];
  cards.forEach(card => card.classList.toggle("solved", progress.solved().includes(card.hash.slice(1))));
  const next = cards.findIndex(card => !card.classList.contains("solved"));
  if (next > 0) {
    Object.assign(document.getElementById("start"), {href: cards[next].href, textContent: "Continue with challenge " + (next + 1)});
  }
});
