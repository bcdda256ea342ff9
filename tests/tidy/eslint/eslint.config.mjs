// SPDX-License-Identifier: MIT
// Settings for tests/tidy/eslint.test. Patterns are relative to the top of the source tree.
import js from '@eslint/js';
import globals from 'globals';

const page = ['src/web/**'];

export default [
	js.configs.recommended,
	{
		linterOptions: {reportUnusedDisableDirectives: 'error'},
		rules: {
			'eqeqeq': 'error',
			'no-eval': 'error',
			'no-implied-eval': 'error',
			'no-var': 'error',
			'prefer-const': 'error',
		},
	},
	{files: page, languageOptions: {globals: globals.browser}},
	{ignores: page, languageOptions: {globals: globals.node}},
];
