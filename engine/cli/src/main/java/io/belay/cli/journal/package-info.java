/** Commands that work on a journal without a node: dump, tail, replay, diff, export, verify and restore. */
package io.belay.cli.journal;
