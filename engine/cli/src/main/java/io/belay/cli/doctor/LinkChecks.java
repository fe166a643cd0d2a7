package io.belay.cli.doctor;

import java.util.List;

import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.CoordinatorInquiry;
import io.belay.driver.Check;
import io.belay.driver.DriverRefusedException;
import io.belay.driver.LinkConfig;
import io.belay.driver.SecretFile;
import io.belay.driver.seal.Keyring;
import io.belay.driver.seal.Secret;
import io.belay.node.NodeConfig;

/**
 * Checks the secret file and the connectivity to other machines. A peer that does not respond is only a warning, because it may
 * not have been started yet. Coordinators without a leader are a failure only if a local node is running.
 */
final class LinkChecks
{
    private static final String SECRET = "secret file";
    private static final String COORDINATORS = "coordinators";
    private static final String SILENCE = "or open its UDP ports to this machine, and compare 'belay link check' at both";

    private LinkChecks()
    {
    }

    static Check secret(final LinkConfig link, final boolean needsSeal)
    {
        final String wanted = needsSeal || LinkConfig.Mode.SEALED == link.mode() ? "seals" : "none, or a fit one";
        try
        {
            link.requireFileWhereSealed();
            final Keyring keyring = null == link.secretFile() ? null : new SecretFile(link).read();
            final Check check = Check.of(SECRET, null == keyring ? "none" :
                keyring.takesPlain() ? "takes plain" : "seals with " + Secret.nameOf(keyring.sealingId()), wanted);

            final List<String> warnings = null == keyring ? List.of() : new SecretFile(link).warnings();
            if (!warnings.isEmpty())
            {
                return check.warning(String.join("; ", warnings), "");
            }

            return !needsSeal || (null != keyring && !keyring.takesPlain()) ? check : check.warning(
                "whoever reaches the ports can read and write all", null != keyring ? "remove 'plain' once all drivers seal" :
                "set " + LinkConfig.FILE_KEY + " (see 'belay link'), or " + LinkConfig.MODE_KEY + "=network");
        }
        catch (final DriverRefusedException ex)
        {
            final Check refused = Check.of(SECRET, "refused", wanted).failure(ex.getMessage(), "");

            return null != link.secretFile() && new SecretFile(link).isOpenToAll() ?
                refused.mendedBy("chmod", "o=", link.secretFile().toAbsolutePath().toString()) : refused;
        }
    }

    /**
     * Returns the result for the link to another node.
     *
     * @param hasAnswered whether the node responded, or null if it was not queried.
     */
    static Check peer(final NodeConfig.NodeAddress peer, final Boolean hasAnswered)
    {
        final String wanted = "answers";
        if (null == hasAnswered)
        {
            return Check.unknown("link", wanted, "it was not asked").about(peer.name());
        }

        return (hasAnswered ? Check.of("link", wanted, wanted) :
            Check.of("link", "no answer", wanted).warning(
                "node " + peer.name() + " does not answer at " + peer.endpoint(), "start it, " + SILENCE)).about(peer.name());
    }

    static Check coordinators(final Network network, final GroupMembers members, final LinkConfig link, final boolean isNeeded)
    {
        final String wanted = "all, and a leader";
        final CoordinatorInquiry.Findings findings;
        try
        {
            findings = network.coordinators(members, link);
        }
        catch (final DriverRefusedException ex)
        {
            return Check.unknown(COORDINATORS, wanted, "there is no media driver to ask them by: " + ex.getMessage());
        }

        final List<String> away =
            members.all().stream().filter((member) -> !findings.takesPart(member)).map(Object::toString).toList();
        final String count = members.all().size() - away.size() + " of " + members.all().size();
        final Check check = Check.of(COORDINATORS, count + (null == findings.leader() ? ", no leader" : ""), wanted);
        final String absent = away.isEmpty() ? "they are about to choose one" : "away or behind: " + String.join(", ", away);
        final String mend = away.isEmpty() ? "look again in some seconds" : "start each, " + SILENCE;
        if (null != findings.missing())
        {
            return check.failure("coordinator " + findings.missing() + " leads, and is not among the members named",
                "name all of them, as their own files do");
        }

        if (null == findings.leader())
        {
            return check.ending(isNeeded ? Check.Result.FAILURE : Check.Result.WARNING,
                "nobody decides, so no market with ARBITER survives the loss of a node; " + absent, mend);
        }

        return away.isEmpty() ? check : check.warning(absent, mend);
    }
}
