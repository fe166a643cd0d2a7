package io.belay.coordination.cluster;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Who belongs to the group, and where. A record is valid or does not exist.
 *
 * @param all members, in the order of their names, from which their ids follow: so it may be written in any order.
 */
public record GroupMembers(List<Member> all)
{
    /** How many UDP ports a member uses: the one that is configured, and the next ones. */
    public static final int PORT_COUNT = 5;

    private static final int PORT_MAX = 65_535;
    private static final Pattern MEMBER =
        Pattern.compile("([A-Za-z0-9._-]{1,64})@([^:@\\s\\[\\]]+|\\[[0-9a-fA-F:]+]):(\\d{1,5})");

    /**
     * A member of the group.
     *
     * @param name of it.
     * @param id   number of it, from 0 on.
     * @param host name or address.
     * @param port first one that it uses.
     */
    public record Member(String name, int id, String host, int port)
    {
        /** Where nodes and commands reach it. */
        @Override
        public String toString()
        {
            return name + "@" + endpoint(0);
        }

        public String endpoint(final int offset)
        {
            return host + ":" + (port + offset);
        }

        /** In the order of Aeron Cluster: for clients, for votes, of the log, of old log, of the archive. */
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
     * Reads the members of a group.
     *
     * @param text as {@code c1@host1:9100,c2@host2:9100,c3@host3:9100}.
     * @return the members.
     * @throws IllegalArgumentException saying what is wrong with it.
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
            throw new IllegalArgumentException("names " + unnumbered.size() + " members; a group has 1, 3 or 5: it " +
                "decides as long as more than half of them are there, and an even number bears no more losses than one less");
        }

        unnumbered.sort(Comparator.comparing(Member::name));
        final List<Member> all = new ArrayList<>();
        for (final Member member : unnumbered)
        {
            all.forEach((other) -> requireApart(member, other));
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
            throw new IllegalArgumentException("'" + entry + "' has no port of 1 to " + (PORT_MAX - PORT_COUNT + 1) +
                ": a member uses " + PORT_COUNT + ", from this one on");
        }

        return new Member(matcher.group(1), 0, matcher.group(2), port);
    }

    private static void requireApart(final Member member, final Member other)
    {
        if (member.name.equals(other.name))
        {
            throw new IllegalArgumentException("names " + member.name + " twice");
        }

        if (member.host.equals(other.host) && Math.abs(member.port - other.port) < PORT_COUNT)
        {
            throw new IllegalArgumentException("has " + other + " and " + member + " on the same ports: each uses " +
                PORT_COUNT + ", from its own on");
        }
    }

    /**
     * @param name of a member.
     * @return the member.
     * @throws IllegalArgumentException when there is none of that name.
     */
    public Member named(final String name)
    {
        return all.stream().filter((member) -> member.name.equals(name)).findFirst().orElseThrow(() ->
            new IllegalArgumentException("is none of the members, which are " + names()));
    }

    /**
     * @param endpoint host and port, as somebody else is to use them.
     * @return the member that uses that port, or null.
     */
    public Member at(final String endpoint)
    {
        return all.stream().filter((member) -> IntStream.range(0, PORT_COUNT).mapToObj(member::endpoint)
            .anyMatch((own) -> inNumbers(own).equals(inNumbers(endpoint)))).findFirst().orElse(null);
    }

    /** Other names are looked up later, for that may take long. */
    private static String inNumbers(final String endpoint)
    {
        return endpoint.replaceFirst("^localhost:", "127.0.0.1:");
    }

    public String names()
    {
        return all.stream().map(Member::name).collect(Collectors.joining(", "));
    }

    /** As the members are told of each other. */
    public String endpoints()
    {
        return all.stream().map(Member::endpoints).collect(Collectors.joining("|"));
    }
}
