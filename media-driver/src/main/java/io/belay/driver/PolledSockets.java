package io.belay.driver;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

import io.aeron.driver.MediaDriver;

/**
 * A list that reuses its iterator, as a replacement for the socket lists of Aeron's pollers. They iterate on every poll, which
 * allocates until the C2 compiler has optimized them. In a node, that garbage causes collections on the append path.
 * Not thread-safe.
 */
@SuppressWarnings("serial") // Never serialized.
final class PolledSockets extends ArrayList<Object>
{
    private Cursor cursor = new Cursor();

    private final class Cursor implements Iterator<Object>
    {
        private int index;
        private boolean isInUse;

        @Override
        public boolean hasNext()
        {
            isInUse = index < size();

            return isInUse;
        }

        @Override
        public Object next()
        {
            if (index >= size())
            {
                throw new NoSuchElementException();
            }

            return get(index++);
        }
    }

    /**
     * Replaces the pollers' lists by reflection, because Aeron has no public way to supply a poller. Call this after the driver's
     * launch and before its first duty cycle.
     */
    static void install(final MediaDriver.Context context)
    {
        try
        {
            replace(field(context, "dataTransportPoller").get(context), "channelAndTransports");
            replace(field(context, "controlTransportPoller").get(context), "transports");
        }
        catch (final ReflectiveOperationException | RuntimeException ignore)
        {
            // The application uses a different version of Aeron, which keeps its own lists.
        }
    }

    private static void replace(final Object poller, final String name) throws ReflectiveOperationException
    {
        final Field list = field(poller, name);
        final PolledSockets sockets = new PolledSockets();
        sockets.addAll((List<?>)list.get(poller));
        list.set(poller, sockets);
    }

    private static Field field(final Object owner, final String name) throws NoSuchFieldException
    {
        final Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);

        return field;
    }

    @Override
    public Iterator<Object> iterator()
    {
        if (cursor.isInUse)
        {
            cursor = new Cursor(); // The previous iteration encloses this one, or ended early.
        }

        cursor.index = 0;
        cursor.isInUse = true;

        return cursor;
    }
}
