/**
 * The files of a journal: their locations, their formats, and how they are read. Nothing in this package appends. Begin reading
 * at {@code Envelope} and {@code CycleReader}.
 * <p>
 * A journal is a series of cycle files in Chronicle Queue's format. That format has no checksum, so Belay puts its own header,
 * the {@code Envelope}, before each entry: magic number, CRC32C, length and sequence. {@code SummaryFile} and {@code ClientsFile}
 * accompany a finished file, so that the next start does not have to read it. {@code CycleReader} relies only on Belay's
 * sequences and checksums; Chronicle Queue's index, metadata and write position are never read.
 * <p>
 * Invariants:
 * <ul>
 * <li>A reader receives intact entries in order, or a {@code CorruptJournalException} that names the file, offset, sequence and
 *     remedy ({@link CorruptionAdvice}). It never receives corrupt bytes.</li>
 * <li>Each envelope records the last entry that was known to be fsynced when it was written. This distinguishes data loss, which
 *     is an error, from an unacknowledged tail, which is discarded ({@link MissingEntry}).</li>
 * <li>Missing files are detected. Retention fsyncs its marker before it deletes a file ({@link RetentionMarker}), which
 *     distinguishes lost files from deleted ones. A summary is written only after the first entry of the next file is fsynced, so
 *     a summary without a following file proves data loss.</li>
 * <li>A reader in another process may observe a partial write. It reads the entry again for as long as the writer is running
 *     ({@code JournalFiles.lookAgain}).</li>
 * <li>The operating system releases the journal's lock when the process closes any descriptor of the lock file. Therefore only
 *     {@code JournalLock} opens that file.</li>
 * </ul>
 */
@Internal
package io.belay.journal.cycle;

import io.belay.support.api.Internal;
