/**
 * Replays the frames of a journal to a target: at their original pace, at a multiple of it, or as fast as possible.
 */
package io.belay.cli.journal.replay;
