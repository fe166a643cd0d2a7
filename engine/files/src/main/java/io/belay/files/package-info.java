/**
 * The process beside a node that writes its markets into a cold tier, and pulls and serves announced files.
 * <p>
 * Where to begin: {@link io.belay.files.FilesProcess} has a thread for each of these three. A program that reads needs only
 * {@link io.belay.files.ColdTier#archive(String)}.
 */
package io.belay.files;
