package io.belay.cli.doctor;

import java.util.List;

import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.CoordinatorAdminClient;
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
    private static final String NO_RESPONSE_ADVICE =
        "or open its UDP ports to this machine, and compare the output of 'belay link check' " +
        "on both machines";

    private LinkChecks()
    {
    }

    static Check secret(final LinkConfig link, final boolean needsEncryption)
    {
        final String expected = needsEncryption || LinkConfig.Mode.SEALED == link.mode() ? "encrypts" : "none, or a valid one";
        try
        {
            link.requireFileWhereSealed();
            final Keyring keyring = null == link.secretFile() ? null : new SecretFile(link).read();
            final Check check = Check.of(SECRET, null == keyring ? "none" :
                keyring.takesPlain() ? "accepts plaintext" : "encrypts with " + Secret.nameOf(keyring.sealingId()), expected);

            final List<String> warnings = null == keyring ? List.of() : new SecretFile(link).warnings();
            if (!warnings.isEmpty())
            {
                return check.warning(String.join("; ", warnings), "");
            }

            return !needsEncryption || (null != keyring && !keyring.takesPlain()) ? check : check.warning(
                "anyone who can reach the ports can read and write all data", null != keyring ? "remove 'plain' from the " +
                    "secret file once all media drivers encrypt" :
                "set " + LinkConfig.FILE_KEY + " (see 'belay link'), or " + LinkConfig.MODE_KEY + "=network");
        }
        catch (final DriverRefusedException ex)
        {
            final Check rejected = Check.of(SECRET, "rejected", expected).failure(ex.getMessage(), "");

            return null != link.secretFile() && new SecretFile(link).isWorldAccessible() ?
                rejected.withFixCommand("chmod", "o=", link.secretFile().toAbsolutePath().toString()) : rejected;
        }
    }

    /**
     * Returns the result for the link to another node.
     *
     * @param hasResponded whether the node responded, or null if it was not queried.
     */
    static Check peer(final NodeConfig.NodeAddress peer, final Boolean hasResponded)
    {
        final String expected = "answers";
        if (null == hasResponded)
        {
            return Check.unknown("link", expected, "the node was not queried").withSubject(peer.name());
        }

        return (hasResponded ? Check.of("link", expected, expected) :
            Check.of("link", "no answer", expected).warning(
                "node " + peer.name() + " does not respond at " + peer.endpoint(), "start the node, " +
                    NO_RESPONSE_ADVICE)).withSubject(peer.name());
    }

    static Check coordinators(final Network network, final GroupMembers members, final LinkConfig link, final boolean isNeeded)
    {
        final String expected = "all, and a leader";
        final CoordinatorAdminClient.CoordinatorQueryResult queryResult;
        try
        {
            queryResult = network.queryCoordinators(members, link);
        }
        catch (final DriverRefusedException ex)
        {
            return Check.unknown(COORDINATORS, expected, "cannot start a media driver to query the coordinators: " +
                ex.getMessage());
        }

        final List<String> notParticipating =
            members.all().stream().filter((member) -> !queryResult.isParticipating(member)).map(Object::toString).toList();
        final String count = members.all().size() - notParticipating.size() + " of " + members.all().size();
        final Check check = Check.of(COORDINATORS, count + (null == queryResult.leader() ? ", no leader" : ""), expected);
        final String problem = notParticipating.isEmpty() ? "a leader election is in progress" :
            "unreachable or behind: " + String.join(", ", notParticipating);
        final String fix = notParticipating.isEmpty() ? "try again in a few seconds" : "start each of these coordinators, " +
            NO_RESPONSE_ADVICE;
        if (null != queryResult.missing())
        {
            return check.failure("coordinator " + queryResult.missing() +
                " is the leader, but is not among the configured members",
                "list all coordinators, as in their own configuration files");
        }

        if (null == queryResult.leader())
        {
            return check.withResult(isNeeded ? Check.Result.FAILURE : Check.Result.WARNING,
                "the coordinators have no leader, so markets with standby.lost=ARBITER stop if a node fails; " + problem, fix);
        }

        return notParticipating.isEmpty() ? check : check.warning(problem, fix);
    }
}
