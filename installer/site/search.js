// search.js -- removes articles from search queries.
//
// MkDocs Material treats every word as a prefix, so the "a" of "replace a server" would match "archive", "admin" and many more.
// It has no setting for this, so the query is changed on its way to the search worker.
(() => {
    const post = Worker.prototype.postMessage;
    Worker.prototype.postMessage = function (message, ...rest) {
        if (typeof message?.data === "string") message = { ...message, data: message.data.replace(/(^|\s)(a|an|the)(?=\s+\S)/gi, "") };
        return post.call(this, message, ...rest);
    };
})();
