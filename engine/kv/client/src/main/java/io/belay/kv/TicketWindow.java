package io.belay.kv;

import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Issues consecutive tickets, and finds the requests that have no response yet. It reuses the slots of a ring. A request that is
 * still pending when its slot is needed moves aside, so that it does not stop later ones. Only that allocates.
 *
 * @param <T> the type of the requests.
 */
final class TicketWindow<T extends TicketWindow.Request>
{
    static final int SIZE = PendingCommands.WINDOW;

    private final Request[] ring = new Request[SIZE];
    private final NavigableMap<Long, T> overtaken = new TreeMap<>();
    private final Supplier<T> factory;
    private long oldestInRing;
    private long firstUntimed;
    private long next;
    private int count;

    /** The fields that the window maintains. */
    static class Request
    {
        long ticket;
        /** When the timeout began. */
        long sinceNs;
        boolean isPending;
    }

    TicketWindow(final long firstTicket, final Supplier<T> factory)
    {
        this.factory = factory;
        oldestInRing = firstTicket;
        firstUntimed = firstTicket;
        next = firstTicket;
    }

    @SuppressWarnings("unchecked")
    private T slot(final long ticket)
    {
        return (T)ring[(int)ticket & (SIZE - 1)];
    }

    /** Returns the request with the next ticket. Its other fields are left over from an earlier one. */
    T add()
    {
        T request = slot(next);
        if (null != request && request.isPending)
        {
            overtaken.put(request.ticket, request);
            oldestInRing++;
            request = null;
        }

        if (null == request)
        {
            request = factory.get();
            ring[(int)next & (SIZE - 1)] = request;
        }

        request.ticket = next++;
        request.isPending = true;
        count++;
        skipCompleted();

        return request;
    }

    /** Returns a pending request, or null. */
    T find(final long ticket)
    {
        return ticket < oldestInRing ? overtaken.get(ticket) : ticket < next && slot(ticket).isPending ? slot(ticket) : null;
    }

    void remove(final T request)
    {
        if (request.ticket < oldestInRing)
        {
            overtaken.remove(request.ticket);
        }

        request.isPending = false;
        count--;
        skipCompleted();
    }

    private void skipCompleted()
    {
        while (oldestInRing < next && !slot(oldestInRing).isPending)
        {
            oldestInRing++;
        }
    }

    /** Starts the timeouts of the new requests. */
    void startTimeouts(final long nowNs)
    {
        for (; firstUntimed < next; firstUntimed++)
        {
            final T request = find(firstUntimed);
            if (null != request)
            {
                request.sinceNs = nowNs;
            }
        }
    }

    /** Returns how long the oldest request has been waiting, or 0 if there is none. */
    long waitedNs(final long nowNs)
    {
        return oldestTicket() >= firstUntimed ? 0 : nowNs - oldest().sinceNs;
    }

    /** Returns the oldest pending request, which must exist. */
    T oldest()
    {
        return find(oldestTicket());
    }

    /** Returns the ticket of the oldest pending request, or else the next ticket. */
    long oldestTicket()
    {
        return overtaken.isEmpty() ? oldestInRing : overtaken.firstKey();
    }

    /** Like {@link #oldestTicket()}, among the requests that match. */
    long oldestTicket(final Predicate<T> filter)
    {
        for (final T request : overtaken.values())
        {
            if (filter.test(request))
            {
                return request.ticket;
            }
        }

        long ticket = oldestInRing;
        while (ticket < next && !(slot(ticket).isPending && filter.test(slot(ticket))))
        {
            ticket++;
        }

        return ticket;
    }

    long nextTicket()
    {
        return next;
    }

    int count()
    {
        return count;
    }

    /** Returns whether the next request would move the oldest one aside, or an earlier one has. */
    boolean isRingFull()
    {
        return !overtaken.isEmpty() || next - oldestInRing >= SIZE;
    }
}
