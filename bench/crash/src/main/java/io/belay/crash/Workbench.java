package io.belay.crash;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.belay.bench.process.JavaCommand;
import io.belay.bench.process.RunDirectories;
import io.belay.bench.process.RunException;

/**
 * What all rounds of a run share, and what this system can do for them. A part that it cannot do is null.
 */
final class Workbench implements AutoCloseable
{
    /** Small and quick to start. */
    static final List<String> JVM_FLAGS = List.of(
        "-XX:TieredStopAtLevel=1", "-XX:CompileThresholdScaling=5", "-XX:+UseSerialGC", "-Xms32m", "-Xmx192m",
        "-XX:-UsePerfData", "-XX:-CreateCoredumpOnCrash");

    private final Settings settings;
    private final RunDirectories directories;
    private final ClassArchive classes;
    private final FaultLibrary library;
    private final String whyNoVolume;
    private final String whyNoNamespaces;
    private Namespaces namespaces;

    private Workbench(final Settings settings, final RunDirectories directories) throws IOException
    {
        this.settings = settings;
        this.directories = directories;
        classes = new ClassArchive(directories.shared(), JavaCommand.ofThisProcess(), JVM_FLAGS);
        library = null == FaultLibrary.whyNot() ? FaultLibrary.compile(directories.shared()) : null;
        whyNoVolume = tryVolume();
        whyNoNamespaces = tryNamespaces();
    }

    static Workbench open(final Settings settings) throws RunException, IOException
    {
        final RunDirectories directories = RunDirectories.create(settings.directory());
        try
        {
            return new Workbench(settings, directories);
        }
        catch (final IOException ex)
        {
            directories.deleteShared();
            throw ex;
        }
    }

    /** Programs and rights are not all: a container may refuse the mount itself. */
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
            return "cannot be mounted here: " + ex.getMessage();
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
            return "cannot be made here: " + ex.getMessage();
        }
    }

    Settings settings()
    {
        return settings;
    }

    ClassArchive classes()
    {
        return classes;
    }

    /** In memory. */
    Path shared()
    {
        return directories.shared();
    }

    /** On the disk. */
    Path out()
    {
        return directories.out();
    }

    FaultLibrary library()
    {
        return library;
    }

    /** Why this system lacks what a fault needs, or null. */
    String whyNot(final FaultKind.Need need)
    {
        return switch (need)
        {
            case VOLUMES -> whyNoVolume;
            case LIBRARY -> FaultLibrary.whyNot();
            case NAMESPACES -> whyNoNamespaces;
            case NFT -> Program.isThere("nft") ? null : "no nft";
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
