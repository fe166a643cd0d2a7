package io.belay.crash;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.RunDirectories;
import io.belay.bench.process.RunException;
import io.belay.support.child.Jvm;

/**
 * The resources that all rounds of a run share, and the fault injection facilities of this machine. A facility that is not
 * available is null.
 */
final class CrashEnvironment implements AutoCloseable
{
    /** Flags for a small JVM that starts quickly. */
    static final List<String> JVM_FLAGS =
        Stream.concat(Jvm.QUICK_START_FLAGS.stream(), Stream.of("-Xms32m", "-Xmx192m", "-XX:-CreateCoredumpOnCrash")).toList();

    private final Settings settings;
    private final RunDirectories directories;
    private final FaultLibrary library;
    private final String whyNoVolume;
    private final String whyNoNamespaces;
    private Namespaces namespaces;

    private CrashEnvironment(final Settings settings, final RunDirectories directories) throws IOException
    {
        this.settings = settings;
        this.directories = directories;
        library = null == FaultLibrary.whyNot() ? FaultLibrary.compile(directories.shared()) : null;
        whyNoVolume = tryVolume();
        whyNoNamespaces = tryNamespaces();
    }

    static CrashEnvironment open(final Settings settings) throws RunException, IOException
    {
        final RunDirectories directories = RunDirectories.create(settings.directory());
        try
        {
            return new CrashEnvironment(settings, directories);
        }
        catch (final IOException ex)
        {
            directories.deleteShared();
            throw ex;
        }
    }

    /**
     * Tries a mount, which a container may refuse even if the programs and privileges are present. Returns the reason for a
     * failure, or null.
     */
    private String tryVolume()
    {
        if (null != Volume.whyNot())
        {
            return Volume.whyNot();
        }

        try (Volume volume = Volume.create(Volume.Kind.EXT4, directories.shared(), "probe"))
        {
            return null == volume.root() ? "no mount" : null;
        }
        catch (final IOException ex)
        {
            return "cannot mount a file system: " + ex.getMessage();
        }
    }

    private String tryNamespaces()
    {
        if (null != Namespaces.whyNot())
        {
            return Namespaces.whyNot();
        }

        try
        {
            namespaces = Namespaces.create();

            return null;
        }
        catch (final IOException ex)
        {
            return "cannot create network namespaces: " + ex.getMessage();
        }
    }

    Settings settings()
    {
        return settings;
    }

    /** Returns the command for the processes under test. */
    JavaCommand java()
    {
        return JavaCommand.ofThisProcess().withFlags(JVM_FLAGS);
    }

    /** Returns the run's directory in shared memory. */
    Path shared()
    {
        return directories.shared();
    }

    /** Returns the run's directory on disk. */
    Path out()
    {
        return directories.out();
    }

    FaultLibrary library()
    {
        return library;
    }

    /** Returns the reason why this machine does not meet a requirement, or null if it does. */
    String whyNot(final FaultKind.Need need)
    {
        return switch (need)
        {
            case VOLUMES -> whyNoVolume;
            case LIBRARY -> FaultLibrary.whyNot();
            case NAMESPACES -> whyNoNamespaces;
            case NFT -> SystemProgram.exists("nft") ? null : "no nft";
            case WHOLE_JOURNAL -> settings.isReusing() ? "not with --reuse" : null;
            case DRIVER, COORDINATOR, LIVING, CALM -> null;
        };
    }

    Namespaces namespaces()
    {
        return namespaces;
    }

    @Override
    public void close() throws IOException
    {
        try
        {
            if (null != namespaces)
            {
                namespaces.close();
            }
        }
        finally
        {
            directories.deleteShared();
        }
    }
}
