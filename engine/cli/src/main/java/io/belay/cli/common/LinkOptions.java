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

/**
 * The link encryption options of commands that connect to other machines. Such a command starts an embedded media driver if none
 * is running.
 */
public final class LinkOptions
{
    public static final String FILE_OPTION = "--secret-file";
    static final String CLUSTER_OPTION = "--link-cluster";

    @Option(names = FILE_OPTION, paramLabel = "FILE",
        description = "File with the cluster's shared secret, as in " + LinkConfig.FILE_KEY + ". Needed if links between " +
            "machines are encrypted.")
    private String file;

    @Option(names = CLUSTER_OPTION, paramLabel = "NAME",
        description = "The cluster's " + LinkConfig.CLUSTER_KEY + " setting, if it has one.")
    private String cluster;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    /**
     * @param withSaved whether to include values that come from saved defaults.
     * @return the values of these options, by setting key.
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

    /** Returns the link configuration from these options, saved defaults, environment variables and system properties. */
    public LinkConfig config()
    {
        return LinkSettings.from(Settings.load(List.of(), System.getenv(), System.getProperties(), defines(true)));
    }

    /**
     * Chooses between a saved media driver directory and an embedded driver. The installed configuration names a driver directory
     * even on machines that never run a driver.
     *
     * @param directory the value of {@code --aeron-dir}, or null.
     * @return the directory, or null if it is a saved default and no driver runs in it. The command then starts an embedded
     *         driver.
     */
    public String driverDirectoryOrNull(final String directory)
    {
        return null == directory || SavedDefaults.isGiven(spec, SavedDefaults.DRIVER_OPTION) || BelayDriver.isAliveIn(directory) ?
            directory : null;
    }
}
