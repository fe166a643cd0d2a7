package io.belay.journal;

import java.util.Arrays;
import java.util.Collection;

/**
 * A min-heap that finds the client with the oldest stored frame in a market.
 * <p>
 * Keys are updated lazily, when a client reaches the top. This is correct because dropping old frames can only increase a
 * client's key. Code that removes a client, or a client's newest frames, must discard the heap.
 */
final class OldestFrameHeap
{
    private ClientWindow[] heap = new ClientWindow[0];
    private int size;

    OldestFrameHeap(final Collection<ClientWindow> clients)
    {
        for (final ClientWindow client : clients)
        {
            client.isQueued = false;
            if (client.size() > 0)
            {
                add(client);
            }
        }
    }

    /** Adds a client that has just received a frame, unless the client is already in the heap. */
    void onFrames(final ClientWindow client)
    {
        if (!client.isQueued)
        {
            add(client);
        }
    }

    /** Returns the client with the oldest frame. At least one client must have a frame. */
    ClientWindow oldest()
    {
        while (true)
        {
            final ClientWindow top = heap[0];
            if (0 == top.size())
            {
                top.isQueued = false;
                heap[0] = heap[--size];
                heap[size] = null;
            }
            else if (top.oldestTxidKey == top.oldestTxid())
            {
                return top;
            }
            else
            {
                top.oldestTxidKey = top.oldestTxid();
            }

            siftDown();
        }
    }

    private void add(final ClientWindow client)
    {
        if (size == heap.length)
        {
            heap = Arrays.copyOf(heap, Math.max(16, 2 * size));
        }

        client.isQueued = true;
        client.oldestTxidKey = client.oldestTxid();
        int index = size++;
        while (index > 0 && heap[(index - 1) / 2].oldestTxidKey > client.oldestTxidKey)
        {
            heap[index] = heap[(index - 1) / 2];
            index = (index - 1) / 2;
        }

        heap[index] = client;
    }

    private void siftDown()
    {
        final ClientWindow client = heap[0];
        int index = 0;
        int child = 1;
        while (child < size)
        {
            if (child + 1 < size && heap[child + 1].oldestTxidKey < heap[child].oldestTxidKey)
            {
                child++;
            }

            if (heap[child].oldestTxidKey >= client.oldestTxidKey)
            {
                break;
            }

            heap[index] = heap[child];
            index = child;
            child = 2 * index + 1;
        }

        heap[index] = client;
    }
}
