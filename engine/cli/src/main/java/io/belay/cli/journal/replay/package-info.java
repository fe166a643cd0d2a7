/**
 * Hands the frames of a journal to a target again, as fast as they were made or faster.
 */
package io.belay.cli.journal.replay;
