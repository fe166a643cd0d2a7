package io.belay.support.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.List;

import org.junit.jupiter.api.Test;

class JsonLineTest
{
    private final JsonLine line = new JsonLine();

    @Test
    void shouldEscapeOnlyWhatCannotBePrinted()
    {
        line.text("a\"b", "\"\\\n\r\t\u0000\u001f\u007f\u009b\u2028\u202e\u2066\ud83dé€\ud83d\ude00");

        assertEquals(
            "{\"a\\\"b\":\"\\\"\\\\\\n\\r\\t\\u0000\\u001f\\u007f\\u009b\\u2028\\u202e\\u2066\\ud83dé€\ud83d\ude00\"}",
            line.take());
    }

    @Test
    void shouldSeparateListsAndNestedValues()
    {
        line.objects("none", List.<Long>of(), (each) -> line.number("n", each));
        line.objects("two", Arrays.asList(1L, null), (each) -> line.numberOrNull("n", each));
        line.texts("texts", List.of("a", "\""));
        line.nested("one", "{\"b\":1}");
        line.nested("many", List.of("{}", "null"));

        assertEquals("""
            {"none":[],"two":[{"n":1},{"n":null}],"texts":["a","\\""],"one":{"b":1},"many":[{},null]}""", line.take());
    }

    @Test
    void shouldKeepAllBitsOfNumbers()
    {
        line.number("least", Long.MIN_VALUE);
        line.unsigned("most", -1);
        line.decimal("half", 0.5);
        line.decimal("none", Double.NaN);

        assertEquals("{\"least\":-9223372036854775808,\"leastText\":\"-9223372036854775808\"," +
            "\"most\":18446744073709551615,\"mostText\":\"18446744073709551615\",\"half\":0.5,\"none\":\"NaN\"}", line.take());
        line.unsigned("exact", 1L << 53);
        assertEquals("{\"exact\":9007199254740992}", line.take());
    }

    @Test
    void shouldNestValuesAndReset()
    {
        line.beginList("list");
        line.beginObject(null);
        line.flag("x", true);
        line.endObject();
        line.beginList(null);
        line.endList();
        line.number(null, 1);
        line.endList();
        line.absent("y");
        assertEquals("{\"list\":[{\"x\":true},[],1],\"y\":null}", line.take());

        line.word("z", "w");
        assertEquals("{\"z\":\"w\"}", line.take());
        assertEquals("{}", line.take());
    }
}
