/**
 * The commands that read a journal's files directly, without a node: {@code dump}, {@code tail}, {@code replay}, {@code diff},
 * {@code export}, {@code verify} and {@code restore}.
 * <p>
 * Where to begin: {@code JournalCommand} is their base class, which opens the journal and reports errors.
 */
package io.belay.cli.journal;
