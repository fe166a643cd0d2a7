package io.belay.cli.common;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import io.belay.cli.watch.CommandDriver;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.CoordinatorAdminClient;
import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
import io.belay.driver.LinkConfig;
import io.belay.node.CoordinatorConfig;
import io.belay.node.Settings;
import io.belay.node.config.LinkSettings;
import io.belay.node.operators.OperatorGroup;
import io.belay.wire.Epoch;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Base class of the commands that query the coordinator cluster. */
public abstract class CoordinatorQuery implements Callable<Integer>
{
    /** How long to wait for coordinators that do not respond. */
    public static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);

    @ArgGroup(multiplicity = "1")
    private MembersSource source;

    @Mixin
    private LinkOptions linkOptions;

    @Spec
    private CommandSpec spec;

    private Settings settings;
    private GroupMembers members;
    private LinkConfig link;

    /** The two mutually exclusive options that give the coordinators' addresses. */
    private static final class MembersSource
    {
        @Option(names = "--config", paramLabel = "FILE", converter = InputPath.class,
            description = "Properties file of a coordinator or node, which lists the coordinators.")
        private Path file;

        @Option(names = "--members", paramLabel = "MEMBERS",
            description = "The coordinators, in the format of belay.coordination.members: " +
                "c1@HOST:PORT,c2@HOST:PORT,c3@HOST:PORT.")
        private String text;
    }

    @Override
    public final Integer call()
    {
        final Map<String, String> defines = linkOptions.defines(null == source.file);
        if (null != source.text)
        {
            defines.put(CoordinatorConfig.MEMBERS, source.text);
        }

        settings = Settings.load(
            null == source.file ? List.of() : List.of(source.file), System.getenv(), System.getProperties(), defines);
        members = CoordinatorConfig.requireMembersIn(settings);
        link = LinkSettings.from(settings);
        final PrintWriter out = spec.commandLine().getOut();
        final int code = run(out);
        out.flush();

        return code;
    }

    /** Runs the command, and returns the exit status. */
    protected abstract int run(PrintWriter out);

    public GroupMembers members()
    {
        return members;
    }

    /** Returns the local coordinator, as named by the configuration or the environment. */
    public GroupMembers.Member localMember()
    {
        return CoordinatorConfig.requireMemberIn(settings, members);
    }

    /** Returns whether the configuration and this machine's nodes let the caller change something. Otherwise prints why not. */
    public boolean isPermitted(final String subject)
    {
        return OperatorCheck.permits(spec, settings.aeron().get("aeron.dir"), settings.text(OperatorGroup.KEY, ""), subject);
    }

    public ParameterException usageError(final String text)
    {
        return new ParameterException(spec.commandLine(), text);
    }

    /** Returns the names of the configured nodes, by node id. */
    public Map<Integer, String> nodeNames()
    {
        return nodeNames(settings);
    }

    public static Map<Integer, String> nodeNames(final Settings settings)
    {
        final Map<Integer, String> names = new TreeMap<>();
        for (final String name : settings.between("belay.node.", ".id"))
        {
            names.put(settings.count("belay.node." + name + ".id", null, 1, Epoch.NODE_ID_MAX), name);
        }

        return names;
    }

    public CoordinatorAdminClient.CoordinatorQueryResult queryStatus()
    {
        final CoordinatorAdminClient.CoordinatorQueryResult coordinatorQueryResult =
            query((inquiry) -> inquiry.query(TIMEOUT_NS));
        requireLeaderListed(coordinatorQueryResult, spec);

        return coordinatorQueryResult;
    }

    public static void requireLeaderListed(final CoordinatorAdminClient.CoordinatorQueryResult coordinatorQueryResult,
        final CommandSpec spec)
    {
        if (null != coordinatorQueryResult.missing())
        {
            throw new ParameterException(spec.commandLine(),
                "coordinator " + coordinatorQueryResult.missing() + " is the leader, but is not " +
                "in the given member list; list all coordinators, as in their own configuration files");
        }
    }

    public <T> T query(final Function<CoordinatorAdminClient, T> request)
    {
        return query(members, CommandDriver.configOf(link, settings.aeron()), request);
    }

    /** Runs a request against the coordinators, through an embedded media driver that is closed afterwards. */
    public static <T> T query(final GroupMembers members, final DriverConfig driverConfig,
        final Function<CoordinatorAdminClient, T> request)
    {
        try (BelayDriver driver = BelayDriver.launch(driverConfig);
            CoordinatorAdminClient inquiry = new CoordinatorAdminClient(members, driver.aeronDirectoryName()))
        {
            return request.apply(inquiry);
        }
    }
}
