/**
 * Reads a journal's entries directly from its memory-mapped files for the command-line tools, and determines which entries are
 * live, that is, not superseded. Begin reading at {@code EntryWalk}.
 * <p>
 * {@code EntryWalk} iterates over all entries in sequence order, and stops at corruption with a {@code Finding}. {@code LiveWalk}
 * omits the entries that a later owner has superseded. These are known only at the end of the journal, so
 * {@link io.belay.journal.tools.read.SupersededEntries} makes a first pass to find them. That pass skips files whose summary
 * shows as many positions as entries, because nothing was superseded in them.
 * <p>
 * Each cycle file embeds the SBE schema of its messages. {@code SchemaIr} reads that schema, so that entries written by another
 * version are printed with the fields that they actually have.
 */
@Internal
package io.belay.journal.tools.read;

import io.belay.support.api.Internal;
