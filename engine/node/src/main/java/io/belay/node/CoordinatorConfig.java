package io.belay.node;

import java.nio.file.Path;

import io.belay.coordination.cluster.GroupMembers;

/**
 * What a coordinator is configured with: one member of the group that decides which node goes on alone with a market. A record is
 * valid or does not exist.
 *
 * @param members   of the group.
 * @param name      of this one.
 * @param directory where it keeps the group's log.
 */
public record CoordinatorConfig(GroupMembers members, String name, Path directory)
{
    /** Names the members of the group. */
    public static final String MEMBERS = "belay.coordination.members";

    private static final String PREFIX = "belay.coordination.";
    public static final String MEMBER = PREFIX + "member";
    private static final String DIRECTORY = PREFIX + "directory";
    /** Below a node's directory, where that node runs the coordinator and nobody says otherwise. */
    private static final String INSIDE = "coordinator";

    /**
     * Reads and checks the keys of a coordinator. Those of a node may stand beside them.
     *
     * @param settings to read.
     * @return a valid configuration.
     * @throws ConfigException naming what is wrong.
     */
    public static CoordinatorConfig from(final Settings settings)
    {
        final CoordinatorConfig config = read(settings, null);
        settings.refuseUnknown(PREFIX);

        return config;
    }

    /** The one that a node runs itself; null when it runs none. */
    static CoordinatorConfig inside(final Settings settings, final Path nodeDirectory)
    {
        return settings.text(MEMBER, "").isEmpty() ? null : read(settings, nodeDirectory.resolve(INSIDE));
    }

    private static CoordinatorConfig read(final Settings settings, final Path fallback)
    {
        final GroupMembers members = requireMembersIn(settings);
        final String name = requireMemberIn(settings, members).name();

        return new CoordinatorConfig(
            members, name, null == fallback || settings.isSet(DIRECTORY) ? settings.path(DIRECTORY) : fallback);
    }

    /**
     * @param settings to read.
     * @param members  of the group.
     * @return the member that {@code belay.coordination.member} names.
     * @throws ConfigException when that is not set, or names none of the members.
     */
    public static GroupMembers.Member requireMemberIn(final Settings settings, final GroupMembers members)
    {
        final String name = settings.text(MEMBER, null);
        try
        {
            return members.named(name);
        }
        catch (final IllegalArgumentException ex)
        {
            throw settings.wrong(MEMBER, name, ex.getMessage());
        }
    }

    /**
     * The members of the group, for those who have nothing to do without it.
     *
     * @param settings to read.
     * @return the members.
     * @throws ConfigException when none are configured, or they cannot be a group.
     */
    public static GroupMembers requireMembersIn(final Settings settings)
    {
        settings.isSet(MEMBER); // Known, so that it is not taken for this one misspelled.
        settings.text(MEMBERS, null);

        return membersIn(settings);
    }

    /**
     * The members of the group, for those who ask it. One file may serve nodes and coordinators.
     *
     * @param settings to read.
     * @return null where none are configured.
     * @throws ConfigException when they cannot be a group.
     */
    public static GroupMembers membersIn(final Settings settings)
    {
        settings.isSet(MEMBER);
        settings.isSet(DIRECTORY);
        final String text = settings.text(MEMBERS, "");
        try
        {
            return text.isEmpty() ? null : GroupMembers.parse(text);
        }
        catch (final IllegalArgumentException ex)
        {
            throw settings.wrong(MEMBERS, text, ex.getMessage());
        }
    }
}
