package io.belay.journal.internal;

import io.belay.journal.ChronicleJournal;
import io.belay.journal.JournalConfig;
import io.belay.journal.chronicle.CycleSealer;
import io.belay.journal.cycle.CycleCatalog;
import io.belay.journal.disk.Disk;
import io.belay.journal.internal.access.JournalParts;

/**
 * The parts of an open journal that scrubbing and repair use.
 *
 * @param housekeepingLock the monitor that keeps sealing and retention from changing files.
 */
record OpenJournal(JournalConfig config, CycleCatalog catalog, CycleSealer sealer, Disk disk, Object housekeepingLock)
{
    static OpenJournal of(final ChronicleJournal journal)
    {
        return new OpenJournal(JournalParts.get(journal, JournalConfig.class), JournalParts.get(journal, CycleCatalog.class),
            JournalParts.get(journal, CycleSealer.class), JournalParts.get(journal, Disk.class), journal.housekeeping());
    }
}
