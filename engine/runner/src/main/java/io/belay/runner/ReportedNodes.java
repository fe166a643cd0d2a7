package io.belay.runner;

import io.belay.transport.HostAddress;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/** The nodes' addresses for clients, as the replicas report them to a gateway. Any thread may read them. */
final class ReportedNodes
{
    private final Map<String, String> addresses = new ConcurrentSkipListMap<>();

    Map<String, String> addresses()
    {
        return addresses;
    }

    /**
     * Adds the nodes of a list of the form {@code NAME=HOST:PORT,...}. Only a new primary's list also removes nodes, because
     * the node of another replica may not have reloaded its configuration yet.
     */
    void onList(final String list, final boolean isFromNewPrimary)
    {
        final Map<String, String> listed = new HashMap<>();
        Stream.of(list.split(",", -1)).map((entry) -> entry.split("=", 2))
            .filter((parts) -> 2 == parts.length && HostAddress.isEndpoint(parts[1]))
            .forEach((parts) -> listed.put(parts[0], parts[1]));
        addresses.putAll(listed);
        if (isFromNewPrimary && !listed.isEmpty())
        {
            addresses.keySet().retainAll(listed.keySet());
        }
    }
}
