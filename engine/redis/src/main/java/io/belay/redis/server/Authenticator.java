package io.belay.redis.server;

import io.belay.redis.access.GuessLimiter;
import io.belay.redis.access.User;
import io.belay.redis.access.Users;
import io.belay.redis.command.CommandException;
import io.belay.redis.command.GatewayRuntime;
import io.belay.redis.command.RedisStatistic;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Supplier;

/** Checks the passwords of clients. Only the network thread uses it. */
final class Authenticator
{
    private final Supplier<Users> passwordFile;
    private final GatewayRuntime runtime;
    private final GuessLimiter limiter = new GuessLimiter();

    /** The connections whose attempt is delayed, in the order of their attempts. */
    private final Set<Connection> delayed = new LinkedHashSet<>();

    private Users users;

    /** @param passwordFile null if clients need not authenticate. */
    Authenticator(final Supplier<Users> passwordFile, final GatewayRuntime runtime)
    {
        this.passwordFile = passwordFile;
        this.runtime = runtime;
        users = null == passwordFile ? null : passwordFile.get();
    }

    boolean isRequired()
    {
        return null != passwordFile;
    }

    /**
     * Logs a session in, or returns false if the attempt is delayed.
     *
     * @throws CommandException if the name or the password is wrong.
     */
    boolean tryLogIn(final Session session, final String name, final byte[] password)
    {
        if (!isRequired())
        {
            if (!User.DEFAULT_NAME.equals(name))
            {
                throw wrongPassword();
            }

            return true;
        }

        final Connection connection = session.connection;
        final GuessLimiter.Source source =
            new GuessLimiter.Source(connection.address.getAddress(), users.hasName(name) ? name : "");
        if (!limiter.allows(source, session.server.nowNs))
        {
            delayed.add(connection);
            return false;
        }

        delayed.remove(connection);
        final User user = users.authenticate(name, password);
        if (null == user)
        {
            limiter.onFailure(source, session.server.nowNs);
            runtime.add(RedisStatistic.AUTHENTICATION_FAILURES, 1);

            // An unknown name is not logged, because it may be a password that was entered in the wrong place.
            runtime.warn("authentication has failed", connection.describe() +
                (source.user().isEmpty() ? " has named an unknown user" : " has sent a wrong password for user " + name));
            throw wrongPassword();
        }

        session.logIn(user);
        return true;
    }

    private static CommandException wrongPassword()
    {
        return new CommandException("WRONGPASS invalid username-password pair or user is disabled.");
    }

    void onClosed(final Connection connection)
    {
        delayed.remove(connection);
    }

    /** Repeats the delayed attempts, and applies a changed password file to the clients that have logged in. */
    void onTick(final Server server)
    {
        limiter.forgetOld(server.nowNs);
        delayed.forEach(server::schedule);
        if (isRequired() && !users.equals(passwordFile.get()))
        {
            users = passwordFile.get();
            server.connections().stream().filter((connection) -> connection.session.isAuthenticated()).forEach(this::renew);
        }
    }

    private void renew(final Connection connection)
    {
        final User renewed = users.renew(connection.session.user());
        if (null == renewed || (connection.session.user().mayWrite() && !renewed.mayWrite()) ||
            (renewed.keys().isLimited() && !renewed.keys().equals(connection.session.user().keys())))
        {
            connection.finishSoon();
        }
        else
        {
            connection.session.logIn(renewed);
        }
    }
}
