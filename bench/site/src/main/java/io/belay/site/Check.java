package io.belay.site;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The claims that the test checks. */
enum Check
{
    WRITES("every acknowledged write exists exactly once"),
    TRADES("the replies and the trades match the orders"),
    SESSIONS("sessions get each fill once, survive failovers, and end when their gateway is silent"),
    ACCOUNTS("the accounts keep their total"),
    MARKETS("created markets close at their last acknowledged txid, reach the backup, and stay deleted"),
    RECOVERY("after each event, every workload resumes and the site returns to full health"),
    HEALTH("an outage is shown and alerted, and a healthy site raises no alert"),
    RESOURCES("memory, descriptors, threads, shared memory and disk use level off"),
    REBUILD("the site that is rebuilt from the backup has the data, and works"),
    DISKS("with w.min=2, no append is acknowledged from one disk"),
    FOLLOWERS("followers catch up, their journals agree, and the readers and replicas beside them are current");

    final String claim;

    Check(final String claim)
    {
        this.claim = claim;
    }

    /** Returns the checks that apply to a run. */
    static List<Check> of(final boolean hasFollowers)
    {
        return Stream.of(values()).filter((check) -> hasFollowers || (DISKS != check && FOLLOWERS != check)).toList();
    }

    String word()
    {
        return name().toLowerCase(Locale.ROOT);
    }
}
