package io.belay.crash;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.belay.node.config.ClusterConfig;

/** One process of a {@link Site}, with what it is told. */
enum SitePart
{
    DRIVER("READY driver"),
    ALPHA("READY node=alpha"),
    BETA("READY node=beta"),
    C1("READY coordinator"),
    C2("READY coordinator"),
    C3("READY coordinator"),
    SERVER("READY serve"),
    READER("20"),
    DISTANT_READER("20"),
    TRADER("READY trader");

    static final String MARKET = "M";
    static final String AERON = "/dev/shm/site";
    static final List<String> HOSTS = List.of("127.0.0.1 alpha.site beta.site c1.site c2.site c3.site server.site");
    /** All that the manual names, each with its last port. */
    static final List<String> PORTS = List.of("21000-21001", "21100-21109", "21110-21119", "21120-21129", "40500");
    private static final int RATE = 50;

    /** What the line begins with that says that it runs. */
    final String ready;

    SitePart(final String ready)
    {
        this.ready = ready;
    }

    boolean isReader()
    {
        return READER == this || DISTANT_READER == this;
    }

    /** Of its files below the site's folder. */
    String folder()
    {
        return name().toLowerCase(java.util.Locale.ROOT);
    }

    /** Writes the file that nodes and coordinators read. */
    static void writeConfiguration(final Path file) throws IOException
    {
        ClusterConfig.pair("alpha.site:21000", "beta.site:21001").withMarkets(List.of(MARKET)).write(file, List.of(
            "belay.coordination.members=c1@c1.site:21100,c2@c2.site:21110,c3@c3.site:21120",
            "belay.market.standby.lost=ARBITER", "belay.market.degrade.after=500ms",
            "belay.journal.cycle.length=4m", "belay.frame.length.max=64k", "belay.wal.term.length=1m",
            "aeron.dir=" + AERON));
    }

    /** @param life how often it was started. */
    List<String> arguments(final Path site, final int life)
    {
        final String file = site.resolve("belay.properties").toString();
        final String own = site.resolve(folder()).resolve("files").toString();

        return switch (this)
        {
            case DRIVER -> List.of("driver", "--profile", "frugal", "--dir", AERON);
            case ALPHA, BETA -> List.of("node", file, "-Dbelay.node=" + folder(), "-Dbelay.dir=" + own);
            case C1, C2, C3 -> List.of("coordinator", file, "-Dbelay.coordination.member=" + folder(),
                "-Dbelay.coordination.directory=" + own);
            case SERVER -> List.of("serve", "--aeron-dir", AERON);
            case READER -> List.of("read", "--aeron-dir", AERON, "--all", "--resume", own, "--payload", "none");
            case DISTANT_READER -> List.of("read", "--from", "server.site:40500", "--all", "--resume", own, "--payload", "none");
            case TRADER -> List.of("trader", "--resend", "--place", "alpha=" + AERON + ",beta=" + AERON, "--market", MARKET,
                "--history", site.resolve("history").toString(), "--rate", Integer.toString(RATE), "--burst-ms", "20",
                "--seed", Integer.toString(life), "--first-number", Long.toString((1L + life) << Integer.SIZE));
        };
    }
}
