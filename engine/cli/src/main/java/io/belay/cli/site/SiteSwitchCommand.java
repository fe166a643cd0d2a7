package io.belay.cli.site;

import java.util.concurrent.Callable;

import io.belay.cli.common.ChangeOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code belay site switch}: moves all markets to the site of a node, without loss. */
@Command(
    name = "switch",
    header = "Moves all markets to this site without loss.",
    description = {
        "Moves all markets to this site while both sites are running. Run it on the node that is to become their owner. " +
            "Another node of its site becomes the standby. To switch back, run it at the other site.",
        "",
        "Nothing is changed unless every market can move. No data is lost, and appends pause briefly. If the switch is " +
            "interrupted, run the command again. The coordinators stay where they are."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:the markets are at this site",
        "1:the switch was refused or is incomplete",
        "2:invalid command line",
        "4:the media driver or node is not running",
        "70:internal error"},
    mixinStandardHelpOptions = true)
public final class SiteSwitchCommand implements Callable<Integer>
{
    @Option(names = "--dry-run", description = "Ask the owners whether every market can move, without changing anything.")
    private boolean isDryRun;

    @Mixin
    private ChangeOptions options;

    @Override
    public Integer call()
    {
        final long timeoutNs = options.timeoutNs();

        return options.run(
            isDryRun ? "check the site switch" : "switch the site", (operator) -> operator.switchSite(isDryRun, timeoutNs));
    }
}
