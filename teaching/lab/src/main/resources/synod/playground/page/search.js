// Full-text search of the manual. It uses no form and no fetch, because it must work from a file and in the console's sandbox.
'use strict';
(() => {
  const MAX_RESULTS = 30;
  const EXCERPT_LENGTH = 220;
  const MAX_WORDS = 40;
  const MAX_COMPLETIONS = 50;
  const root = new URL('.', document.currentScript.src);
  const [input, found, article] = ['#search', '#found', 'article'].map(selector => document.querySelector(selector));
  const [status, list] = found.children;
  let loading = null;

  const load = name => new Promise((resolve, reject) => document.head.append(Object.assign(document.createElement('script'),
    {src: new URL(name, root), onload: resolve, onerror: () => reject(new Error(`${name} did not load`))})));

  /** Splits names such as synod.durability into their parts. Chinese has no spaces, so each of its characters is a word. */
  const wordsOf = text => text.toLowerCase().replace(/\p{Script=Han}/gu, ' $& ').match(/[\p{L}\p{N}]+/gu) ?? [];

  /** Returns what a manual would quote of a pasted line: without its time, level, thread and logger, and the package of an exception. */
  const messageOf = line => line.replace(/^.*?\d:\d\d.*?\b(TRACE|DEBUG|INFO|WARN|ERROR)\b(\s*\[[^\]]*\])*(.*? - )?/, '')
    .replace(/\b([a-z]\w*\.)+(\w+\$)?(?=[A-Z]\w*(Exception|Error)\b)/g, '').trim() || line.trim();

  async function buildIndex() {
    await Promise.all([load('search/lunr.js'), load('search/sections.js')]);
    const builder = new lunr.Builder();
    builder.pipeline.add(lunr.stemmer);
    builder.searchPipeline.add(lunr.stemmer);
    builder.field('page', {boost: 2});
    builder.field('heading', {boost: 4});
    builder.field('text');
    const vocabulary = new Set();
    SECTIONS.forEach(([, ...fields], id) => {
      const [page, heading, text] = fields.map(wordsOf);
      [...heading, ...text].forEach(word => vocabulary.add(word));
      builder.add({id, page, heading, text});
    });
    return {index: builder.build(), vocabulary};
  }

  /** Returns the terms that stand for a word. One that the manual lacks may be unfinished, and then longer than its stem in the index. */
  function termsOf(word, vocabulary) {
    const completions = vocabulary.has(word) ? [] : [...vocabulary].filter(each => each.startsWith(word))
      .sort((one, other) => one.length - other.length).slice(0, MAX_COMPLETIONS);
    return [...new Set([word, ...completions].map(each => lunr.stemmer(new lunr.Token(each)).toString()))];
  }

  /**
   * Finds the closest sections, each with the share of the words that it has. No word is required, because a pasted error has paths and
   * addresses that the manual lacks.
   */
  function matches({index, vocabulary}, words) {
    const telling = words.filter(word => lunr.stopWordFilter(word));
    const wanted = [...new Set(telling.length > 0 ? telling : words)].slice(0, MAX_WORDS).map(word => termsOf(word, vocabulary));
    const hits = index.query(query => query.term([...new Set(wanted.flat())], {usePipeline: false})).map(({ref, score, matchData}) => {
      const terms = Object.keys(matchData.metadata);
      return {section: SECTIONS[ref], score, terms, share: wanted.filter(each => each.some(term => terms.includes(term))).length / wanted.length};
    });
    return hits.some(hit => hit.share === 1) ? hits.filter(hit => hit.share > 1 / 2) : hits;
  }

  /**
   * The index knows no order of words, so the exact phrase gets a bonus, most of all as a heading or as a name in a reference table. Users
   * need the internals and the changelog least.
   */
  function weight([link, , heading, text], phrase) {
    const title = heading.toLowerCase();
    const exactness = title === phrase || title.split(', ').includes(phrase) ? 16 : `${title} ${text.toLowerCase()}`.includes(phrase) ? 4 : 1;
    return /^(internals\/|architecture|changelog)/.test(link) ? exactness / 3 : exactness;
  }

  /** A section that names the exception of a pasted line, or quotes several of its words in a row, is about that line. */
  function quotation([, , heading, text], words) {
    const all = ` ${wordsOf(`${heading} ${text}`).join(' ')} `;
    const quoted = words.filter((_, i) => i >= 2 && all.includes(` ${words.slice(i - 2, i + 1).join(' ')} `)).length;
    const isNamed = words.some(word => /.(exception|error)$/.test(word) && all.includes(` ${word} `));
    return (1 + quoted) * (isNamed ? 8 : 1);
  }

  function element(name, properties, ...children) {
    const created = Object.assign(document.createElement(name), properties);
    created.append(...children);
    return created;
  }

  function excerpt(text, candidates) {
    const lower = text.toLowerCase();
    const match = candidates.find(each => lower.includes(each)) ?? '';
    const at = lower.indexOf(match);
    const [from, after] = [Math.max(0, at - EXCERPT_LENGTH / 4), at + match.length];
    const to = Math.max(after, from + EXCERPT_LENGTH);
    return [(from > 0 ? '…' : '') + text.slice(from, at), element('mark', {}, text.slice(at, after)),
      text.slice(after, to) + (to < text.length ? '…' : '')];
  }

  function show(index) {
    const phrase = messageOf(input.value).toLowerCase();
    const words = wordsOf(phrase);
    const hits = (words.length > 0 ? matches(index, words) : [])
      .map(hit => ({...hit, score: hit.score * hit.share ** 2 * weight(hit.section, phrase) * quotation(hit.section, words.slice(0, MAX_WORDS))}))
      .sort((one, other) => other.score - one.score);
    status.textContent = hits.length === 0 ? 'No section has any of these words.'
      : hits.every(hit => hit.share < 1) ? 'No section has all of these words. These are the closest:'
        : hits.length > MAX_RESULTS ? `The best ${MAX_RESULTS} of ${hits.length} sections:` : `${hits.length} section${hits.length > 1 ? 's' : ''}:`;
    list.replaceChildren(...hits.slice(0, MAX_RESULTS).map(hit => {
      const [link, page, heading, text] = hit.section;
      return element('li', {},
        element('a', {href: new URL(link, root)}, page === heading ? page : `${page} › ${heading}`),
        element('p', {}, ...excerpt(text, [phrase, ...hit.terms])));
    }));
  }

  async function search() {
    article.hidden = input.value.trim() !== '';
    found.hidden = !article.hidden;
    if (article.hidden) {
      status.textContent = 'Searching…';
      try {
        show(await (loading ??= buildIndex()));
      } catch (error) {
        status.textContent = `The search failed: ${error.message}. Reload the page to try again.`;
      }
    }
  }

  function close() {
    input.value = '';
    search();
  }

  input.addEventListener('input', search);
  input.addEventListener('keydown', event => event.key === 'Enter' && !event.isComposing && !found.hidden && list.querySelector('a')?.click());
  // A link to a section of this page loads nothing, so the article must be back before the browser scrolls.
  document.addEventListener('click', event => event.target.closest('a')?.pathname === location.pathname && close());
  document.addEventListener('keydown', event => {
    if (event.key === 'Escape') {
      close();
    } else if (event.key === '/' && event.target !== input) {
      event.preventDefault();
      input.focus();
    }
  });
})();
