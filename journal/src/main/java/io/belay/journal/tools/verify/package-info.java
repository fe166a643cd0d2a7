/**
 * Verifies a whole journal for {@code belay verify}: every entry, every summary, the deduplication tables, and the history of
 * each market. Begin reading at {@code JournalCheck}.
 * <p>
 * Every problem that prevents a node from starting is reported here for the same reason, along with problems that a start does
 * not check for. Two losses cannot be detected from one journal alone: the last file is missing and the file before it has no
 * summary yet, or the disk lost the last batch that it reported as fsynced.
 */
@Internal
package io.belay.journal.tools.verify;

import io.belay.support.api.Internal;
