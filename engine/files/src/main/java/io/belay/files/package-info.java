/**
 * The {@code belay files run} process. It backs up the markets of the local node to a cold tier, downloads published files, and
 * serves files to its peers.
 * <p>
 * Start reading at {@link io.belay.files.FilesProcess}, which starts the threads for these three jobs. An application that only
 * reads from a cold tier needs nothing but {@link io.belay.files.ColdTier}.
 */
package io.belay.files;
