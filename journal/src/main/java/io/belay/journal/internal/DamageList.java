package io.belay.journal.internal;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** The unresolved damage of a node. One thread changes it, and any thread may read {@link #all()} and the counts. */
final class DamageList
{
    final AtomicLong damagedCount = new AtomicLong();
    final AtomicLong repairedCount = new AtomicLong();
    private final ScrubListener listener;
    private final Map<Path, Damage> byFile = new LinkedHashMap<>();
    private volatile List<Damage> all = List.of();

    DamageList(final ScrubListener listener)
    {
        this.listener = listener;
    }

    List<Damage> all()
    {
        return all;
    }

    Damage get(final Path file)
    {
        return byFile.get(file);
    }

    void report(final Damage damage)
    {
        final Damage known = byFile.put(damage.file(), damage);
        if (!damage.equals(known))
        {
            all = List.copyOf(byFile.values());
        }
        if (null == known)
        {
            damagedCount.incrementAndGet();
        }

        if (null == known || (damage.isRefused() && !known.isRefused()))
        {
            listener.onDamage(damage);
        }
    }

    void onRepaired(final Path file)
    {
        final Damage damage = byFile.get(file);
        if (null != damage)
        {
            repairedCount.incrementAndGet();
            remove(file);
            listener.onRepaired(damage);
        }
    }

    void forget(final Path file)
    {
        final Damage damage = byFile.get(file);
        if (null != damage)
        {
            remove(file);
            listener.onDeleted(damage);
        }
    }

    private void remove(final Path file)
    {
        byFile.remove(file);
        all = List.copyOf(byFile.values());
    }
}
