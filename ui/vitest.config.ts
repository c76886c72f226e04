import { defineConfig } from "vitest/config";

// The libraries of the build: Debian's.
const modules = "/usr/share/nodejs";

export default defineConfig({
  esbuild: { jsx: "automatic" },
  resolve: {
    alias: [
      { find: /^(react|react-dom)$/, replacement: `${modules}/$1/index.js` },
      { find: /^(react|react-dom)\/([\w-]+)$/, replacement: `${modules}/$1/$2.js` },
      { find: /^marked$/, replacement: `${modules}/marked/lib/marked.esm.js` },
    ],
  },
  test: { testTimeout: 60_000, hookTimeout: 60_000, fileParallelism: false },
});
