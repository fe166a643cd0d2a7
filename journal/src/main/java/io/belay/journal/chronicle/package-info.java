/**
 * The write side of the journal: opening, recovery, appending to cycle files, and background maintenance. Begin reading at
 * {@link io.belay.journal.ChronicleJournal}, which assembles these classes.
 * <p>
 * Durability rests on these steps, in the order in which they happen:
 * <ol>
 * <li>{@code CyclePreparer} preallocates the next file, so that neither an append nor an fsync allocates a block.</li>
 * <li>{@code CycleWriter} appends in Chronicle Queue's format, never beyond the preallocated range. Belay, not Chronicle Queue,
 *     decides when to roll to the next file. The writer fsyncs exactly what was written: a new file from offset 0, the
 *     end-of-file marker of the previous file, and the directory after a rename. Chronicle Queue's own sync is never used.</li>
 * <li>{@code CycleSealer} writes a summary for each finished file, and {@code Retention} deletes old files.</li>
 * <li>When a journal is opened, {@code JournalScan} finds the valid prefix, and fails if acknowledged data is missing.
 *     {@code JournalRecovery} then empties the queue directory. It keeps complete files by hard link and copies the valid prefix
 *     of any other file, so an interrupted recovery can be repeated. Chronicle Queue is never given a file that an earlier
 *     process wrote, even after a clean shutdown, because it would append after a gap that it cannot detect.</li>
 * </ol>
 * <p>
 * There are two write modes. They use the same file format, and each recovers the files of the other. {@code QueueCycleWriter}
 * writes through Chronicle Queue's appender into memory-mapped files, and fsyncs them through a {@code CycleMap}.
 * {@code DirectCycleWriter} buffers a batch in memory until the fsync, and then writes it with one synchronous direct I/O write.
 * It starts each file with the bytes that Chronicle Queue would write ({@code QueuePreamble}), so a Chronicle Queue tailer can
 * read these files too.
 * <p>
 * Opening a journal checks only what correctness depends on: all headers and summaries, every entry of the files that have no
 * summary, and up to {@link io.belay.journal.JournalConfig#checkedBytes()} bytes of the newest sealed files. Corruption that only
 * {@code belay verify} finds, such as in an older sealed file, does not prevent a node from starting.
 * <p>
 * If there is no free space for the next file, the second half of the current file is reserved for entries that are already in
 * flight ({@link io.belay.journal.Journal#hasRoom()}). New appends can then be rejected before they are written.
 */
@Internal
package io.belay.journal.chronicle;

import io.belay.support.api.Internal;
