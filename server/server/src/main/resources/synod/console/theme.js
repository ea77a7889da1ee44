// Applies the chosen theme before the first paint. A module would run too late.
document.documentElement.dataset.theme =
    localStorage.getItem('synod.theme') ?? (matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light');
