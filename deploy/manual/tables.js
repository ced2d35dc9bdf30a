// Shows the rows of a table as entries, one below the other, if its columns would not be readable side by side.
(() => {
    const tables = [...document.querySelectorAll("main table")].map(table => {
        const labels = [...table.tHead.rows[0].cells].map(cell => cell.textContent.trim());
        for (const row of table.tBodies[0]?.rows ?? []) {
            [...row.cells].forEach((cell, column) => cell.dataset.label = labels[column]);
        }
        // In lists of settings and metrics, long names leave a description only a few words per line.
        return {table, isCramped: labels.length > 2 && labels.at(-1) === "description"};
    });

    function arrange() {
        tables.forEach(({table}) => table.classList.remove("entries"));
        tables.filter(({table, isCramped}) => isCramped || table.offsetWidth > table.parentElement.clientWidth)
            .forEach(({table}) => table.classList.add("entries"));
    }

    arrange();
    document.fonts.ready.then(arrange);
    // Phones also report a resize when scrolling hides the address bar.
    let width = innerWidth;
    addEventListener("resize", () => {
        if (width !== innerWidth) {
            width = innerWidth;
            arrange();
        }
    });
})();
