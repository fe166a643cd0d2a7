package io.belay.journal.chronicle;

import java.util.function.Function;

import io.belay.journal.ChronicleJournal;
import io.belay.journal.JournalConfig;
import io.belay.journal.cycle.CycleCatalog;
import io.belay.journal.disk.Disk;

/**
 * The parts of an open journal that scrubbing and repair use, and that its public API must not expose.
 *
 * @param housekeepingLock the monitor that keeps sealing and retention from changing files.
 */
public record OpenJournal(JournalConfig config, CycleCatalog catalog, CycleSealer sealer, Disk disk, Object housekeepingLock)
{
    private static volatile Function<ChronicleJournal, OpenJournal> accessor;

    /** Called once, when the class of the journal is initialized. */
    public static void register(final Function<ChronicleJournal, OpenJournal> function)
    {
        accessor = function;
    }

    public static OpenJournal of(final ChronicleJournal journal)
    {
        return accessor.apply(journal);
    }
}
