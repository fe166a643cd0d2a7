package io.belay.node.operators;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.UserPrincipalNotFoundException;

import io.belay.support.api.PublicApi;

/**
 * The Unix group whose members may issue operator commands. As with file permissions, the groups of the calling process are
 * checked, not its user's entries in the group database. No user is exempt, including root.
 *
 * @param name the name or numeric id of the group; empty if any user may issue commands.
 */
@PublicApi
public record OperatorGroup(String name)
{
    public static final String KEY = "belay.operators.group";

    /** Returns why no caller can be authorised, or null. Looks the group up, which can block. */
    String problem()
    {
        try
        {
            if (!name.isEmpty())
            {
                id();
            }

            return null;
        }
        catch (final IOException ex)
        {
            return ex.getMessage();
        }
    }

    /** Returns why a process may not issue commands, or null if it may. Looks the group up, which can block. */
    String refusalOf(final PeerCredentials.Peer peer)
    {
        try
        {
            if (name.isEmpty() || peer.groupIds().contains(id()))
            {
                return null;
            }
        }
        catch (final IOException ex)
        {
            return "permission denied: " + ex.getMessage();
        }

        return null == peer.problem() ?
            "permission denied: this process of user " + peer.caller().user() + " is not in " + describe() +
                "; add the user to the group and log in again, or use 'sudo -g " + name + "'" :
            "permission denied: the node cannot check for " + describe() + " among supplementary groups (" + peer.problem() +
                "); make it the primary group with 'sg " + name + "'";
    }

    /** Returns why a command of an unidentified caller may not run, or null if it may. */
    String refusalOfUnidentified(final String reason)
    {
        return name.isEmpty() ? null :
            "permission denied: only " + describe() + " may give commands, and the caller is not identified: " + reason;
    }

    private String describe()
    {
        return "the group " + name + " (" + KEY + ")";
    }

    private int id() throws IOException
    {
        try
        {
            return idOf(FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByGroupName(name));
        }
        catch (final UserPrincipalNotFoundException ex)
        {
            throw new IOException(describe() + " does not exist on this machine; create it, or correct the setting", ex);
        }
        catch (final IOException ex)
        {
            throw new IOException(describe() + " cannot be looked up (" + ex.getMessage() + "); try again", ex);
        }
    }

    /** The JDK exposes the id of a group only as its hash code. */
    static int idOf(final GroupPrincipal group)
    {
        return group.hashCode();
    }
}
