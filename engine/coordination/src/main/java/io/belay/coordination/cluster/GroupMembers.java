package io.belay.coordination.cluster;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.belay.support.api.PublicApi;

/**
 * The members of a coordinator cluster and their addresses, as given by the setting {@code belay.coordination.members}. Use
 * {@link #parse} to obtain a validated instance, which is immutable and thread-safe. No method blocks.
 * <pre>{@code
 * GroupMembers members = GroupMembers.parse("c1@host1:9100,c2@host2:9100,c3@host3:9100");
 * int firstPort = members.named("c2").port();
 * }</pre>
 *
 * @param all the members, sorted by name. A member's id is its index, so the ids do not depend on the order in the setting.
 */
@PublicApi
public record GroupMembers(List<Member> all)
{
    /** The number of consecutive UDP ports that a coordinator uses, beginning with the configured port. */
    public static final int PORT_COUNT = 5;

    private static final int PORT_MAX = 65_535;
    private static final Pattern MEMBER =
        Pattern.compile("([A-Za-z0-9._-]{1,64})@([^:@\\s\\[\\]]+|\\[[0-9a-fA-F:]+]):(\\d{1,5})");

    /**
     * One coordinator. Immutable and thread-safe.
     *
     * @param name the name of the coordinator.
     * @param id   the Raft member id, counted from 0.
     * @param host the host name or IP address.
     * @param port the first of the coordinator's UDP ports, to which nodes and tools connect.
     */
    public record Member(String name, int id, String host, int port)
    {
        /** Returns {@code name@host:port}, the form that {@link GroupMembers#parse} accepts. */
        @Override
        public String toString()
        {
            return name + "@" + endpoint(0);
        }

        /** Returns {@code host:port} of the port at an offset, 0 to {@code PORT_COUNT - 1}, from the first one. */
        public String endpoint(final int offset)
        {
            return host + ":" + (port + offset);
        }

        /**
         * Returns this member's entry in Aeron Cluster's format: id, then the ingress, consensus, log, catch-up and archive
         * endpoints.
         */
        private String endpoints()
        {
            return id + "," + endpoint(0) + "," + consensusEndpoint() + "," + endpoint(2) + "," +
                catchupEndpoint() + "," + archiveEndpoint();
        }

        public String consensusEndpoint()
        {
            return endpoint(1);
        }

        public String catchupEndpoint()
        {
            return endpoint(3);
        }

        public String archiveEndpoint()
        {
            return endpoint(PORT_COUNT - 1);
        }

        public int archivePort()
        {
            return port + PORT_COUNT - 1;
        }
    }

    /**
     * Parses and validates a list of coordinators.
     *
     * @param text the comma-separated members, such as {@code c1@host1:9100,c2@host2:9100,c3@host3:9100}.
     * @return the members, sorted by name.
     * @throws IllegalArgumentException if an entry is malformed, a name occurs twice, the ports of two members overlap, or the
     *         number of members is not 1, 3 or 5. The message is worded to follow the name of the setting.
     */
    public static GroupMembers parse(final String text)
    {
        final List<Member> unnumbered = new ArrayList<>();
        for (final String entry : text.strip().replaceFirst(",$", "").split(",", -1))
        {
            unnumbered.add(member(entry.strip()));
        }

        if (0 == unnumbered.size() % 2 || unnumbered.size() > 5)
        {
            throw new IllegalArgumentException("names " + unnumbered.size() + " members; a coordinator cluster needs 1, 3 or " +
                "5: decisions require a majority, so an even number tolerates no more failures than the odd number below it");
        }

        unnumbered.sort(Comparator.comparing(Member::name));
        final List<Member> all = new ArrayList<>();
        for (final Member member : unnumbered)
        {
            all.forEach((other) -> requireDistinct(member, other));
            all.add(new Member(member.name, all.size(), member.host, member.port));
        }

        return new GroupMembers(List.copyOf(all));
    }

    private static Member member(final String entry)
    {
        final Matcher matcher = MEMBER.matcher(entry);
        if (!matcher.matches())
        {
            throw new IllegalArgumentException("'" + entry + "' is not name@host:port");
        }

        final int port = Integer.parseInt(matcher.group(3));
        if (0 == port || port > PORT_MAX - PORT_COUNT + 1)
        {
            throw new IllegalArgumentException("'" + entry + "' has a port outside the range 1 to " +
                (PORT_MAX - PORT_COUNT + 1) + ": a coordinator uses " + PORT_COUNT +
                " consecutive ports, starting with this one");
        }

        return new Member(matcher.group(1), 0, matcher.group(2), port);
    }

    private static void requireDistinct(final Member member, final Member other)
    {
        if (member.name.equals(other.name))
        {
            throw new IllegalArgumentException("names " + member.name + " twice");
        }

        if (member.host.equals(other.host) && Math.abs(member.port - other.port) < PORT_COUNT)
        {
            throw new IllegalArgumentException("has " + other + " and " + member + " on overlapping ports: each uses " +
                PORT_COUNT + " consecutive ports, starting with the configured one");
        }
    }

    /**
     * Returns the member with the given name.
     *
     * @param name the name of a coordinator.
     * @return the member, never null.
     * @throws IllegalArgumentException if no member has that name.
     */
    public Member named(final String name)
    {
        return all.stream().filter((member) -> member.name.equals(name)).findFirst().orElseThrow(() ->
            new IllegalArgumentException("is not one of the configured coordinators: " + names()));
    }

    /**
     * Returns the member that uses an endpoint, for detecting port conflicts. Host names are compared without being resolved.
     *
     * @param endpoint an endpoint in the form {@code host:port}.
     * @return the member that uses the endpoint as one of its ports, or null if there is none.
     */
    public Member at(final String endpoint)
    {
        return all.stream().filter((member) -> IntStream.range(0, PORT_COUNT).mapToObj(member::endpoint)
            .anyMatch((own) -> normaliseLocalhost(own).equals(normaliseLocalhost(endpoint)))).findFirst().orElse(null);
    }

    /** Replaces {@code localhost} with its address. Other names are not resolved here, because a lookup can block. */
    private static String normaliseLocalhost(final String endpoint)
    {
        return endpoint.replaceFirst("^localhost:", "127.0.0.1:");
    }

    /** Returns the members' names, separated by commas, for use in messages. */
    public String names()
    {
        return all.stream().map(Member::name).collect(Collectors.joining(", "));
    }

    /** Returns all members in the format of Aeron Cluster's {@code clusterMembers} setting. */
    public String endpoints()
    {
        return all.stream().map(Member::endpoints).collect(Collectors.joining("|"));
    }
}
