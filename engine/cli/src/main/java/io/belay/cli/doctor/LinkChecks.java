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
    private static final String SILENCE = "or open its UDP ports to this machine, and compare the output of 'belay link check' " +
        "on both machines";

    private LinkChecks()
    {
    }

    static Check secret(final LinkConfig link, final boolean needsSeal)
    {
        final String wanted = needsSeal || LinkConfig.Mode.SEALED == link.mode() ? "encrypts" : "none, or a valid one";
        try
        {
            link.requireFileWhereSealed();
            final Keyring keyring = null == link.secretFile() ? null : new SecretFile(link).read();
            final Check check = Check.of(SECRET, null == keyring ? "none" :
                keyring.takesPlain() ? "accepts plaintext" : "encrypts with " + Secret.nameOf(keyring.sealingId()), wanted);

            final List<String> warnings = null == keyring ? List.of() : new SecretFile(link).warnings();
            if (!warnings.isEmpty())
            {
                return check.warning(String.join("; ", warnings), "");
            }

            return !needsSeal || (null != keyring && !keyring.takesPlain()) ? check : check.warning(
                "anyone who can reach the ports can read and write all data", null != keyring ? "remove 'plain' from the " +
                    "secret file once all media drivers encrypt" :
                "set " + LinkConfig.FILE_KEY + " (see 'belay link'), or " + LinkConfig.MODE_KEY + "=network");
        }
        catch (final DriverRefusedException ex)
        {
            final Check refused = Check.of(SECRET, "rejected", wanted).failure(ex.getMessage(), "");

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
            return Check.unknown("link", wanted, "the node was not queried").about(peer.name());
        }

        return (hasAnswered ? Check.of("link", wanted, wanted) :
            Check.of("link", "no answer", wanted).warning(
                "node " + peer.name() + " does not respond at " + peer.endpoint(), "start the node, " +
                    SILENCE)).about(peer.name());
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
            return Check.unknown(COORDINATORS, wanted, "cannot start a media driver to query the coordinators: " +
                ex.getMessage());
        }

        final List<String> away =
            members.all().stream().filter((member) -> !findings.takesPart(member)).map(Object::toString).toList();
        final String count = members.all().size() - away.size() + " of " + members.all().size();
        final Check check = Check.of(COORDINATORS, count + (null == findings.leader() ? ", no leader" : ""), wanted);
        final String absent = away.isEmpty() ? "a leader election is in progress" :
            "unreachable or behind: " + String.join(", ", away);
        final String mend = away.isEmpty() ? "try again in a few seconds" : "start each of these coordinators, " + SILENCE;
        if (null != findings.missing())
        {
            return check.failure("coordinator " + findings.missing() + " is the leader, but is not among the configured members",
                "list all coordinators, as in their own configuration files");
        }

        if (null == findings.leader())
        {
            return check.ending(isNeeded ? Check.Result.FAILURE : Check.Result.WARNING,
                "the coordinators have no leader, so markets with standby.lost=ARBITER stop if a node fails; " + absent, mend);
        }

        return away.isEmpty() ? check : check.warning(absent, mend);
    }
}
