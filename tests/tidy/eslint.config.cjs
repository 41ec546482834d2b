// eslint.config.cjs -- applies ESLint's recommended rules to the console's modules.
module.exports = [
    require("@eslint/js").configs.recommended,
    {
        languageOptions: { sourceType: "module", globals: require("globals").browser },
        rules: { "no-control-regex": "off" }, // the console looks for control characters in order to escape them
    },
];
