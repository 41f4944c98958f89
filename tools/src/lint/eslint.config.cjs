// ESLint configuration for the page's scripts. CommonJS, because tools/lint installs the packages
// outside the checkout and `require`, unlike `import`, resolves them through NODE_PATH.

const js = require("@eslint/js");
const globals = require("globals");

module.exports = [
    js.configs.recommended,
    {
        languageOptions: { sourceType: "module", globals: globals.browser },
        linterOptions: { reportUnusedDisableDirectives: "error" },
    },
];
