package io.belay.testkit;

import exchange.core2.core.common.BalanceAdjustmentType;
import exchange.core2.core.common.CoreSymbolSpecification;
import exchange.core2.core.common.IOrder;
import exchange.core2.core.common.OrderAction;
import exchange.core2.core.common.OrderType;
import exchange.core2.core.common.SymbolType;
import exchange.core2.core.common.cmd.CommandResultCode;
import exchange.core2.core.common.cmd.OrderCommand;
import exchange.core2.core.common.cmd.OrderCommandType;
import exchange.core2.core.common.config.ExchangeConfiguration;
import exchange.core2.core.common.config.InitialStateConfiguration;
import exchange.core2.core.common.config.LoggingConfiguration;
import exchange.core2.core.orderbook.OrderBookDirectImpl;
import exchange.core2.core.processors.MatchingEngineRouter;
import exchange.core2.core.processors.RiskEngine;
import exchange.core2.core.processors.SharedPool;
import exchange.core2.core.processors.journaling.DummySerializationProcessor;
import exchange.core2.core.processors.journaling.ISerializationProcessor;
import io.belay.runner.Command;
import io.belay.runner.StateMachine;
import io.belay.runner.Step;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.bytes.BytesIn;
import org.eclipse.collections.api.map.primitive.IntLongMap;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The risk engine and the matching engine of exchange-core as a state machine. They are called directly, in the order of
 * exchange-core's own pipeline, whose threads would make the state depend on the wall clock.
 */
class ExchangeMachine implements StateMachine
{
    static final int QUOTE_CURRENCY = 100;

    private RiskEngine risk;
    private MatchingEngineRouter matching;
    private long commandCount;

    @Override
    public void onStart(final DataInputStream snapshot, final int version) throws IOException
    {
        commandCount = null == snapshot ? 0 : snapshot.readLong();
        final Bytes<?> bytes = Bytes.wrapForRead(null == snapshot ? new byte[0] : snapshot.readAllBytes());
        final ISerializationProcessor loader = new DummySerializationProcessor()
        {
            @Override
            @SuppressWarnings("rawtypes") // As in the overridden method.
            public <T> T loadData(
                final long snapshotId, final SerializedModuleType type, final int instanceId, final Function<BytesIn, T> reader)
            {
                return reader.apply(bytes);
            }
        };
        final ExchangeConfiguration config = ExchangeConfiguration.defaultBuilder().initStateCfg(null == snapshot ?
            InitialStateConfiguration.cleanStart("test") : InitialStateConfiguration.fromSnapshotOnly("test", 1, 0)).build();
        final SharedPool pool = SharedPool.createTestSharedPool();
        risk = new RiskEngine(0, 1, loader, pool, config);
        matching = new MatchingEngineRouter(0, 1, loader, OrderBookDirectImpl::new, pool, config);
    }

    @Override
    public void onSnapshot(final DataOutputStream snapshot) throws IOException
    {
        final Bytes<?> bytes = Bytes.allocateElasticOnHeap();
        risk.writeMarshallable(bytes);
        matching.writeMarshallable(bytes);
        snapshot.writeLong(commandCount);
        snapshot.write(bytes.toByteArray());
    }

    @Override
    public void onCommand(final Command command, final Step step)
    {
        step.reply(apply(command.text(), step.timeMs()));
    }

    /** The hash that exchange-core computes for an account includes the identity hash of an enum, so it cannot be used. */
    @Override
    public long stateHash()
    {
        return report().hashCode();
    }

    long commandCount()
    {
        return commandCount;
    }

    /** Applies one of the commands of {@link ExchangeGateway#commands}, and returns its result and its trades. */
    String apply(final String text, final long timeMs)
    {
        commandCount++;
        final String[] words = text.split(" ", -1);
        if ("symbol".equals(words[0]))
        {
            return addSymbol(Integer.parseInt(words[1])).name();
        }

        final OrderCommand command = parse(words);
        command.timestamp = timeMs;
        command.resultCode = CommandResultCode.NEW;
        risk.preProcessCommand(commandCount, command);
        matching.processOrder(commandCount, command);
        risk.handlerRiskRelease(commandCount, command);

        final StringBuilder reply = new StringBuilder(command.resultCode.name());
        command.processMatcherEvents((event) -> reply.append(", ").append(event.eventType).append(' ').append(event.size)
            .append(" at ").append(event.price).append(" with ").append(event.matchedOrderId));

        return reply.toString();
    }

    private CommandResultCode addSymbol(final int id)
    {
        final CoreSymbolSpecification symbol = CoreSymbolSpecification.builder().symbolId(id)
            .type(SymbolType.CURRENCY_EXCHANGE_PAIR).baseCurrency(id).quoteCurrency(QUOTE_CURRENCY).baseScaleK(1).quoteScaleK(1)
            .takerFee(2).makerFee(1).build();
        if (!risk.getSymbolSpecificationProvider().addSymbol(symbol))
        {
            return CommandResultCode.SYMBOL_MGMT_SYMBOL_ALREADY_EXISTS;
        }

        matching.getOrderBooks().put(id,
            new OrderBookDirectImpl(symbol, matching.getObjectsPool(), matching.getEventsHelper(), LoggingConfiguration.DEFAULT));

        return CommandResultCode.SUCCESS;
    }

    /** The words are the type, the user, the symbol or currency, the id, the price or amount, and what only an order has. */
    private static OrderCommand parse(final String[] words)
    {
        final OrderCommand command = new OrderCommand();
        command.command = OrderCommandType.valueOf(words[0]);
        command.uid = Long.parseLong(words[1]);
        command.symbol = Integer.parseInt(words[2]);
        command.orderId = Long.parseLong(words[3]);
        command.price = Long.parseLong(words[4]);
        if (OrderCommandType.PLACE_ORDER == command.command)
        {
            command.size = Long.parseLong(words[5]);
            command.action = OrderAction.valueOf(words[6]);
            command.orderType = OrderType.valueOf(words[7]);
            command.reserveBidPrice = command.price + ExchangeGateway.PRICE_RANGE;
        }
        else if (OrderCommandType.BALANCE_ADJUSTMENT == command.command)
        {
            command.orderType = OrderType.of(BalanceAdjustmentType.ADJUSTMENT.getCode());
        }

        return command;
    }

    /** Lists the resting orders in the order of their priority, the accounts and the fees. */
    List<String> report()
    {
        final List<String> lines = new ArrayList<>(List.of("commands " + commandCount, "fees" + amounts(risk.getFees())));
        for (final int symbol : matching.getOrderBooks().keySet().toSortedArray())
        {
            Stream.<IOrder>concat(
                matching.getOrderBooks().get(symbol).askOrdersStream(true),
                matching.getOrderBooks().get(symbol).bidOrdersStream(true))
                .forEachOrdered((order) -> lines.add("order " + order.getOrderId() + " of " + order.getUid() + " in " + symbol +
                ": " + order.getAction() + " " + order.getSize() + " at " + order.getPrice() + ", filled " + order.getFilled()));
        }

        for (final long user : risk.getUserProfileService().getUserProfiles().keySet().toSortedArray())
        {
            lines.add("account " + user + amounts(risk.getUserProfileService().getUserProfile(user).accounts));
        }

        return lines;
    }

    private static String amounts(final IntLongMap byCurrency)
    {
        final StringBuilder text = new StringBuilder();
        for (final int currency : byCurrency.keySet().toSortedArray())
        {
            text.append(' ').append(currency).append('=').append(byCurrency.get(currency));
        }

        return text.toString();
    }
}
