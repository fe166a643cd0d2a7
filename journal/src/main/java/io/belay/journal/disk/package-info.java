/**
 * Durable file I/O. This package knows nothing about entries or journals, and depends on no other package of the journal. Begin
 * reading at {@code Disk}.
 * <p>
 * All writes and fsyncs go through {@code Disk}, so that tests can inject a power failure, an I/O error or a full disk at any of
 * them. {@link WriteThroughFile} writes whole blocks with direct I/O where the file system supports it.
 * <p>
 * Invariants:
 * <ul>
 * <li>A file is replaced atomically: the new content is written to a temporary file, fsynced and renamed, and then the directory
 *     is fsynced.</li>
 * <li>A failed fsync of journal entries is fatal, because it is unknown which data the kernel has kept. All other I/O involves no
 *     acknowledged data, so it is retried after a short delay, whatever the error ({@link IoRetry}).</li>
 * <li>Background work yields the CPU every few dozen microseconds ({@code BackgroundThread}), and runs only as fast as necessary
 *     ({@link HousekeepingThrottle}), because each of its reads and writes can delay an fsync in the disk's queue.</li>
 * </ul>
 */
@Internal
package io.belay.journal.disk;

import io.belay.support.api.Internal;
