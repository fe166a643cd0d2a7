package io.belay.crash;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import org.agrona.IoUtil;

/** What ordinarily happens to programs that run for long. Each ends by itself, and leaves a site that has to go on. */
enum Circumstance
{
    /** After a power cut all machines are switched on at once. */
    STARTED_TOGETHER("started all together")
    {
        @Override
        void happen(final Site site, final SitePart ignored, final int steps) throws IOException, InterruptedException
        {
            for (final SitePart part : SitePart.values())
            {
                site.service(part).kill();
            }

            for (final SitePart part : SitePart.values())
            {
                site.service(part).start();
            }
        }
    },
    /** It comes back with nothing, and the coordinators have chosen another leader since it was there. */
    REPLACED("replaced after an election")
    {
        @Override
        void happen(final Site site, final SitePart part, final int steps) throws IOException, InterruptedException
        {
            site.service(part).kill();
            final SitePart other = SitePart.C2 == part ? SitePart.C3 : SitePart.C2;
            site.service(other).kill();
            site.service(other).start();
            site.pass(HOLD_MS);
            if (SitePart.DRIVER == part)
            {
                IoUtil.delete(site.machine.sharedMemory().resolve(Path.of(SitePart.AERON).getFileName()).toFile(), true);
            }
            else if (!part.isReader()) // Who loses its place begins with the first frame, and that is no fault.
            {
                IoUtil.delete(site.files(part).toFile(), true);
            }

            site.service(part).start();
        }
    },
    FULL_DISK("disk full")
    {
        @Override
        boolean concerns(final SitePart part)
        {
            return Site.ON_VOLUMES.contains(part);
        }

        @Override
        void happen(final Site site, final SitePart part, final int steps) throws IOException, InterruptedException
        {
            site.volume(part).fill();
            site.pass(HOLD_MS * steps);
            site.volume(part).free();
        }
    },
    HANGING_DISK("disk hanging")
    {
        @Override
        boolean concerns(final SitePart part)
        {
            return SitePart.DRIVER != part && SitePart.SERVER != part && SitePart.TRADER != part; // These have none.
        }

        @Override
        void happen(final Site site, final SitePart part, final int steps) throws IOException, InterruptedException
        {
            site.service(part).control().disk(FaultControl.Mode.HOLD, 0);
            site.pass(HOLD_MS * steps);
            site.service(part).control().disk(FaultControl.Mode.HEALTHY, 0);
        }
    },
    /** Of the owner's machine, which may have the leading coordinator, too. */
    HANGING_MACHINE("disk of a whole machine hanging")
    {
        @Override
        void happen(final Site site, final SitePart ignored, final int steps) throws IOException, InterruptedException
        {
            for (final SitePart coordinator : List.of(SitePart.C1, SitePart.C2, SitePart.C3))
            {
                final SitePart node = site.owner();
                site.service(coordinator).control().disk(FaultControl.Mode.HOLD, 0);
                site.service(node).control().disk(FaultControl.Mode.HOLD, 0);
                site.awaitAcknowledged(1);
                site.service(coordinator).control().disk(FaultControl.Mode.HEALTHY, 0);
                site.service(node).control().disk(FaultControl.Mode.HEALTHY, 0);
                site.awaitWell();
            }
        }
    },
    FULL_MEMORY("`/dev/shm` full")
    {
        @Override
        void happen(final Site site, final SitePart ignored, final int steps) throws IOException, InterruptedException
        {
            final Path ballast = site.machine.sharedMemory().resolve("ballast");
            fill(ballast);
            site.pass(HOLD_MS * steps);
            Files.delete(ballast);
        }
    },
    CLOCK_SET("wall clock set")
    {
        @Override
        void happen(final Site site, final SitePart part, final int steps) throws IOException, InterruptedException
        {
            site.service(part).control().clockOffsetNs(TimeUnit.HOURS.toNanos(1));
            site.pass(HOLD_MS * steps);
            site.service(part).control().clockOffsetNs(0);
        }
    },
    SILENT_NAMES("silent name service")
    {
        @Override
        void happen(final Site site, final SitePart part, final int steps) throws IOException, InterruptedException
        {
            site.machine.knowNames(false);
            site.service(part).kill();
            site.service(part).start();
            site.pass(HOLD_MS * steps);
            site.machine.knowNames(true);
        }
    },
    STOPPED("stopped for 15 s")
    {
        @Override
        void happen(final Site site, final SitePart part, final int steps) throws IOException, InterruptedException
        {
            SystemProgram.run("kill", "-STOP", Long.toString(site.service(part).pid()));
            site.pass(HOLD_MS * steps);
            SystemProgram.run("kill", "-CONT", Long.toString(site.service(part).pid()));
        }
    },
    DOCUMENTED_PORTS("only the documented ports open")
    {
        @Override
        String whyNot()
        {
            return SystemProgram.exists("nft") ? null : "no nft";
        }

        @Override
        void happen(final Site site, final SitePart ignored, final int steps) throws IOException, InterruptedException
        {
            site.machine.openOnly(SitePart.PORTS); // Distant readers need those that their system gives them, too.
            STARTED_TOGETHER.happen(site, ignored, steps);
            site.awaitAcknowledged(2);
            final Service owner = site.service(site.owner());
            owner.kill();
            site.awaitAcknowledged(1); // The coordinators are heard.
            owner.start();
            site.machine.openAll();
        }
    },
    ANOTHER_USER("another user")
    {
        @Override
        void happen(final Site site, final SitePart part, final int steps) throws IOException, InterruptedException
        {
            site.service(part).kill();
            site.service(part).start(List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"));
            site.service(part).awaitReady(HOLD_MS * steps); // Or it says which file it may not read, and ends.
            site.service(part).kill();
            site.service(part).start();
        }
    },
    KILLED_AT_START("killed at each step of its start")
    {
        @Override
        void happen(final Site site, final SitePart part, final int steps) throws IOException, InterruptedException
        {
            for (int i = 0; i < 4 * steps; i++)
            {
                site.service(part).kill();
                site.service(part).start();
                Thread.sleep(START_MS * (i + 1) / (4L * steps)); // A kill comes at any time: that is what is tried.
            }

            site.service(part).kill();
            site.service(part).start();
        }
    };

    /** Longer than each timeout that somebody who is away for a moment must not run into. */
    private static final long HOLD_MS = 5_000;
    private static final long START_MS = 3_000;

    private final String words;

    Circumstance(final String words)
    {
        this.words = words;
    }

    /** Why it cannot be brought about here, or null. */
    String whyNot()
    {
        return null;
    }

    boolean concerns(final SitePart part)
    {
        return true;
    }

    /** Whether it comes over all at once. */
    boolean isForAll()
    {
        return STARTED_TOGETHER == this || HANGING_MACHINE == this || FULL_MEMORY == this || DOCUMENTED_PORTS == this;
    }

    /** @param steps one for a quick look, three for what the words say. */
    abstract void happen(Site site, SitePart part, int steps) throws IOException, InterruptedException;

    private static void fill(final Path ballast) throws IOException
    {
        final byte[] block = new byte[1 << 16];
        try (OutputStream out = Files.newOutputStream(ballast))
        {
            while (true)
            {
                out.write(block);
            }
        }
        catch (final IOException full)
        {
            if (!full.getMessage().contains("No space left"))
            {
                throw full;
            }
        }
    }

    @Override
    public String toString()
    {
        return words;
    }
}
