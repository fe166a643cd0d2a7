package io.belay.bench.matching;

import io.belay.runner.Answer;
import io.belay.runner.CloseReason;
import io.belay.runner.Command;
import io.belay.runner.Payload;
import io.belay.runner.Session;
import io.belay.runner.StateMachine;
import io.belay.runner.Step;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * Replicates an {@link OrderBook}. Commands are {@linkplain Request requests}, replies are {@linkplain Response responses},
 * outputs are {@linkplain Trade trades}, and each time-limited order has a timer with the order's id. Run the same program beside
 * both nodes:
 * <pre>{@code
 * Replica.Context context = new Replica.Context().market("ORDERS").outputMarket("TRADES");
 * try (Replica replica = Replica.start(context, new MatchingEngine()))
 * {
 *     replica.join();
 * }
 * }</pre>
 * No code here deals with roles, failovers or retries. Every replica replies and publishes, and the runner delivers each reply
 * and each trade once. Gateways with a name trade a second instrument, in a {@link MemberBook}.
 */
public final class MatchingEngine implements StateMachine
{
    private OrderBook book;
    private MemberBook members;
    private long restoredRequestCount;

    private record StepEffects(Step step) implements OrderBook.Effects
    {
        @Override
        public void publish(final Trade trade)
        {
            step.publish(trade.encode());
        }

        @Override
        public void scheduleExpiry(final long orderId, final long deadlineMs)
        {
            step.schedule(orderId, deadlineMs);
        }

        @Override
        public void cancelExpiry(final long orderId)
        {
            step.cancel(orderId);
        }
    }

    @Override
    public void onStart(final DataInputStream snapshot, final int version) throws IOException
    {
        book = null == snapshot ? new OrderBook() : OrderBook.read(snapshot);
        members = new MemberBook(snapshot);
        restoredRequestCount = book.requestCount();
    }

    @Override
    public void onCommand(final Command command, final Step step)
    {
        // An exception would stop every replica, so even a malformed command gets a reply.
        final Request request = Request.decode(command.bytes());
        final Response response = null == request ? Response.rejected(0, Response.Status.INVALID) :
            command.gateway().isEmpty() ? book.apply(request, step.timeMs(), new StepEffects(step)) :
            members.apply(command.gateway(), request, step);
        step.reply(response.encode());
    }

    @Override
    public void onTimer(final long id, final Step step)
    {
        book.expire(id);
    }

    @Override
    public void onSessionClose(final Session session, final CloseReason reason, final Step step)
    {
        members.cancelAll(session, reason, step);
    }

    /** Answers with the number of resting shares of the second instrument. */
    @Override
    public void onQuery(final Payload query, final Answer answer)
    {
        answer.reply(Long.toString(members.restingShares()));
    }

    @Override
    public void onSnapshot(final DataOutputStream snapshot) throws IOException
    {
        book.write(snapshot); // The runner saves the timers.
        members.write(snapshot);
    }

    @Override
    public long stateHash()
    {
        return 31 * book.stateHash() + members.stateHash();
    }

    /** Returns the book. Other threads must read it through {@link io.belay.runner.Replica#query}. */
    public OrderBook book()
    {
        return book;
    }

    /** Returns the number of requests in the snapshot from which this replica has started. It is not replicated state. */
    public long restoredRequestCount()
    {
        return restoredRequestCount;
    }
}
