package io.belay.coordination.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupMembersTest
{
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', value = {
        "\"\" | '' is not name@host:port",
        "c1 | 'c1' is not name@host:port",
        "c1@h | 'c1@h' is not name@host:port",
        "c 1@h:9100 | 'c 1@h:9100' is not name@host:port",
        "c1@h:0 | 'c1@h:0' has a port outside the range 1 to 65531: a coordinator uses 5 consecutive ports, starting with this " +
            "one",
        "c1@h:65532 | 'c1@h:65532' has a port outside the range 1 to 65531",
        "c1@h:9100,c2@i:9100 | names 2 members; a coordinator cluster needs 1, 3 or 5",
        "a@h:1,b@i:1,c@j:1,d@k:1,e@l:1,f@m:1,g@n:1 | names 7 members; a coordinator cluster needs 1, 3 or 5",
        "c1@h:9100,c1@i:9100,c3@j:9100 | names c1 twice",
        "c1@h:9100,c2@h:9104,c3@j:9100 | has c1@h:9100 and c2@h:9104 on overlapping ports: each uses 5"})
    void shouldExplainInvalidMemberList(final String text, final String why)
    {
        final String message = assertThrows(IllegalArgumentException.class, () -> GroupMembers.parse(text)).getMessage();
        assertTrue(message.contains(why), message);
    }

    @Test
    void shouldAssignSameMemberIdsInAnyOrder()
    {
        final GroupMembers members = GroupMembers.parse("c2@h:9110, c1@[::1]:9100,c3@h:9120,");
        assertEquals(GroupMembers.parse("c3@h:9120,c2@h:9110,c1@[::1]:9100"), members);
        assertEquals("0,[::1]:9100,[::1]:9101,[::1]:9102,[::1]:9103,[::1]:9104|" +
            "1,h:9110,h:9111,h:9112,h:9113,h:9114|2,h:9120,h:9121,h:9122,h:9123,h:9124", members.endpoints());
    }
}
