package io.belay.cli.common;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.belay.driver.BelayDriver;
import io.belay.driver.LinkConfig;
import io.belay.node.Settings;
import io.belay.node.config.LinkSettings;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The secret of a command that speaks to other machines, through a media driver of its own where none runs. */
public final class LinkOptions
{
    public static final String FILE_OPTION = "--secret-file";
    static final String CLUSTER_OPTION = "--link-cluster";

    @Option(names = FILE_OPTION, paramLabel = "FILE",
        description = "The cluster's " + LinkConfig.FILE_KEY + ", where its links to other machines are sealed.")
    private String file;

    @Option(names = CLUSTER_OPTION, paramLabel = "NAME", description = "Its " + LinkConfig.CLUSTER_KEY + ", if it has one.")
    private String cluster;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    /**
     * @param withSaved whether saved defaults count, too.
     * @return what was given, by the keys of the configuration.
     */
    public Map<String, String> defines(final boolean withSaved)
    {
        final Map<String, String> defines = new HashMap<>();
        if (null != file && (withSaved || SavedDefaults.isGiven(spec, FILE_OPTION)))
        {
            defines.put(LinkConfig.FILE_KEY, file);
        }

        if (null != cluster && (withSaved || SavedDefaults.isGiven(spec, CLUSTER_OPTION)))
        {
            defines.put(LinkConfig.CLUSTER_KEY, cluster);
        }

        return defines;
    }

    /** With all that the process is told. */
    public LinkConfig config()
    {
        return LinkSettings.from(Settings.load(List.of(), System.getenv(), System.getProperties(), defines(true)));
    }

    /**
     * The package saves the directory of a driver also on machines where none is ever started.
     *
     * @param directory of {@code --aeron-dir}, or null.
     * @return null in place of a saved one in which no driver runs: the command has its own then.
     */
    public String driverOrOwn(final String directory)
    {
        return null == directory || SavedDefaults.isGiven(spec, SavedDefaults.DRIVER_OPTION) || BelayDriver.isAliveIn(directory) ?
            directory : null;
    }
}
