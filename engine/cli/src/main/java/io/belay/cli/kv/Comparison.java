package io.belay.cli.kv;

import java.util.stream.Stream;

/** An operator of an {@code if} statement. */
enum Comparison
{
    EQUAL("="), NOT_EQUAL("!="), LESS("<"), AT_MOST("<="), GREATER(">"), AT_LEAST(">=");

    private final String symbol;

    Comparison(final String symbol)
    {
        this.symbol = symbol;
    }

    /** Returns the operator with this symbol, or null if there is none. */
    static Comparison of(final String symbol)
    {
        return Stream.of(values()).filter((comparison) -> comparison.symbol.equals(symbol)).findFirst().orElse(null);
    }

    /** Evaluates the operator for the result of comparing its left operand to its right one. */
    boolean holdsFor(final int order)
    {
        return switch (this)
        {
            case EQUAL -> 0 == order;
            case NOT_EQUAL -> 0 != order;
            case LESS -> order < 0;
            case AT_MOST -> order <= 0;
            case GREATER -> order > 0;
            case AT_LEAST -> order >= 0;
        };
    }
}
