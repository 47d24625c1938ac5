// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
// Runs in the browser. The search of mdBook ranks single words, and most words of a message are on many pages. So this
// script lists above its results the incidents whose message is in the search text. The build defines INCIDENTS.
(() => {
  const field = document.getElementById('mdbook-searchbar');
  const list = Object.assign(document.createElement('ul'), {id: 'incidents'});
  document.getElementById('mdbook-searchresults-outer').prepend(list);
  const show = () => {
    const text = field.value.toLowerCase().replace(/\s+/g, ' ');
    const found = INCIDENTS.filter(({message}) => text.includes(message.toLowerCase()));
    list.replaceChildren(...found.sort((a, b) => b.message.length - a.message.length).map(({message, symptom, title, page}) => {
      const item = document.createElement('li');
      item.append(Object.assign(document.createElement('a'), {href: path_to_root + page, textContent: title}));
      item.append(`: "${message}". ${symptom}`);
      return item;
    }));
  };
  field.addEventListener('input', show);
  field.addEventListener('keyup', show);
})();
