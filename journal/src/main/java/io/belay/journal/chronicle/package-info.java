/**
 * The journal that writes: how it is opened and recovered, how entries get into its files, and what is done in the
 * background. {@link io.belay.journal.ChronicleJournal} puts the parts together.
 * <p>
 * What a promise rests on, in the order in which it happens:
 * <ol>
 * <li>{@code CyclePreparer} reserves the blocks of the next file, so that no append and no sync allocates a block.</li>
 * <li>{@code CycleWriter} appends in the queue's format, but never past what was prepared, says itself when to go on in
 * the next file, and makes durable exactly what was written: from offset 0 in a new file, the end mark of an old one,
 * the directory when a name changed. The queue's own sync is never used.</li>
 * <li>{@code CycleSealer} puts a summary beside each finished file; {@code Retention} deletes old ones.</li>
 * <li>{@code JournalScan} finds the valid prefix when a journal is opened and refuses when acknowledged data is
 * missing; {@code JournalRecovery} then empties the queue's folder. Whole files are kept by hard link and the valid
 * prefix of any other is copied, so a recovery that is cut is done again. The queue is never given a file that another
 * process wrote, whether that one stopped in order or not: it cannot append behind a hole that it cannot see.</li>
 * </ol>
 * There are two ways into the same files, and each recovers what the other left. {@code QueueCycleWriter} lets the
 * queue's appender write into mapped files, which are then forced ({@code CycleMap}). {@code DirectCycleWriter} keeps a
 * batch in memory until it is forced, and then writes it past the page cache in one synchronous write; the bytes before
 * the first entry are those that a queue wrote ({@code QueuePreamble}), so the queue's tailer reads these files too.
 * <p>
 * Opening checks what its truth depends on: all headers and summaries, every entry of a file without a summary, and of
 * the newest sealed files as many bytes as {@link io.belay.journal.JournalConfig#checkedBytes()} says. What only
 * {@code belay verify} finds, as damage in an older sealed file, keeps no node from starting.
 * <p>
 * When there is no room for a next file, the second half of the present one is for what is on its way
 * ({@link io.belay.journal.Journal#hasRoom()}): whoever sends more can be told that it was not appended.
 */
package io.belay.journal.chronicle;
